// Package endpoint guesses the endpoints of an API from the paths of its requests. Most policies have a few routes, and
// one of them has nearly all requests, so routes alone can't tell which endpoint is slow.
//
// The rule has four steps. The first two look at one request, and the others at all requests of a report:
//
//  1. What the request's route spells out stays, and its wildcards become {id}.
//  2. Another segment becomes {id} if it looks like one. /orders/4711.json becomes /orders/{id}.json.
//  3. Where many different names stand at one place, they become {name}, and so do the ids among them. So /users/ada
//     and /users/grace become /users/{name}, once there are enough users.
//  4. A request that a scanner may have sent makes no endpoint. It joins one that other requests have made, if there is one.
//
// Only the first 12 segments count. A segment looks like an id if it has no letter, three digits, a digit and a capital, or
// an @ or %. Endings like .json and :cancel stay. Step 3 takes over 20 different names after a word that ends in "s", or over
// 200 elsewhere. After such a word or a {name}, it also merges names that are alike: at least three, and half of all names
// there, are each followed by two words that follow three or more of them. It never merges the first segment, "me" or "search".
//
// The result doesn't depend on the order of the requests, unless a [Finder] reaches one of its limits.
package endpoint
