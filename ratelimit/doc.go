// Package ratelimit implements the quota rule: a project can make a fixed number
// of requests per minute.
//
// Minutes start at second zero of the store's clock, so all gateways count in the
// same window. A refused request isn't counted, so a client that keeps retrying is
// admitted again when the next minute starts. Requests that renew or release the sender's own
// lease can use a reserve beyond the limit.
//
// [Take] is the whole rule: a pure function of the window so far, the request and
// the time. It knows nothing about HTTP, Redis or leases. A store applies it together
// with the lease rule of package lockcore in one transaction, so each request is
// counted exactly once.
//
// [TakeCaller] adds limits for each user or address within a project: one per minute, and one per UTC day.
//
// A charge can also have further requests counted ahead, or return those that weren't used. So a busy gateway
// doesn't have to ask the store about each forwarded request, and still never admits more than the limit.
//
// Most stores call these functions; Redis runs the same rule in window.lua and forwarded.lua. Both must
// pass the cases in testdata/window.json, and those for callers in package storetest.
package ratelimit
