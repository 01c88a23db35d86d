// Package traffic finds the problems that a gateway's customers notice. It judges what they get, and knows no causes.
//
// Each customer has one vote, and there is a problem while most customers suffer. There is one poll for each route, on
// whether its requests fail, and one for the whole gateway, on whether requests are refused. A further poll takes all
// routes as one, because requests that are spread over many routes may be too few on each to show an outage.
//
// docs/status.md states the rule and what it misses, and poll.go implements it. An operator has to be able to predict
// it, so don't add cases: a case that it gets wrong gets a sentence on that page.
//
// A stranger must neither raise a problem nor hide one. So a refused request counts only if its project was admitted
// before. If the gateway can't verify the credential, that very credential must have been admitted, which is why a Watch
// remembers hashes of credentials. See credentials.go.
//
// A request only adds to its customer's counts. It allocates nothing, unless the customer, its credential or its route
// is new. A background loop turns the counts into votes every ten seconds, and judges the polls.
//
// # Bounds
//
// A credential is remembered as 64 bits of its SHA-256. A project has up to 100, or only eight once all projects together
// have 10,000. The 1,000 that were used last are stored beside the audit history, and survive a restart. A Watch looks for
// a credential in all headers, and in the query's first kilobyte.
//
// A project has a vote on each route that it uses, and all routes together keep 100,000 votes.
package traffic
