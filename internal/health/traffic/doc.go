// Package traffic finds the problems that a gateway's customers notice. It judges what they get, and knows no causes.
//
// Each customer has one vote, and there is a problem while most customers suffer. There is one poll for each route, on
// whether its requests fail, and one for the whole gateway, on whether requests are refused. poll.go has the rule.
//
// A stranger must neither raise a problem nor hide one. So a refused request counts only if it's known to be a
// customer's, which is why a Watch remembers hashes of the credentials that were admitted. See credentials.go.
//
// A request only adds to its customer's counts. It allocates nothing, unless the customer, its credential or its route
// is new. A background loop moves the counts to the polls every few seconds, and judges those.
package traffic
