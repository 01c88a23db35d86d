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
//
// # The rule
//
//   - A customer suffers if most of its requests of the last minute are bad, or all of the last half minute. A good
//     request cancels its earlier refusals and 499s, so a search box that abandons requests does no harm.
//   - With fewer than 20 requests or three customers, a poll looks further back, for ten minutes at most.
//   - A problem needs over ten bad requests, at three checks in a row, which are five seconds apart. Refusals also need
//     three suffering customers, or all that the gateway knows.
//   - A refused request is a customer's if its project was admitted before. If the gateway can't verify the credential,
//     that very credential must have been admitted, which no stranger can fake.
//
// docs/guarantees.md says which requests are bad, and what the rule misses.
package traffic
