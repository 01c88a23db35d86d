// Package endpoint infers an API's endpoints from its request paths. Most policies have only a few routes, one of which
// gets nearly all requests, so routes alone can't show which endpoint is slow.
//
// The algorithm has four steps. The first two look at a single request, and the last two at all requests in a report:
//
//  1. Literal segments of the request's route are kept, and its wildcards become {id}.
//  2. Any other segment that looks like an ID becomes {id}. For example, /orders/4711.json becomes /orders/{id}.json.
//  3. If many different names appear at the same position, they become {name}, as do any IDs at that position. For
//     example, /users/ada and /users/grace become /users/{name} once there are enough users.
//  4. A suspect request, which may have come from a scanner, doesn't create an endpoint. It's added to a matching
//     endpoint if other requests created one.
//
// Only the first 12 segments are used. A segment looks like an ID if it contains no letters, at least three digits,
// both a digit and a capital letter, or an @ or %. Suffixes like .json and :cancel are kept.
//
// Step 3 requires more than 20 distinct names after a plural (a word that ends in "s"), or more than 200 elsewhere. The
// first segment, "me" and "search" are never merged.
//
// After a plural or a {name}, fewer names are enough if their subpaths are alike. A word is shared if it follows three
// or more of the names, as "issues" might in /orgs/acme/issues. A name is alike if two shared words follow it. The
// names are merged if at least three are alike and those make up at least half of the total.
//
// The result doesn't depend on the order of the requests unless a [Finder] reaches one of its limits.
package endpoint
