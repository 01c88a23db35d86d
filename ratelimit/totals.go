package ratelimit

import "time"

// Totals asks a store to reserve a request's share of its project's daily and monthly quotas, or to settle it. The
// package comment describes both steps. It must not be changed once a store has got it.
//
// It's exported only so that it can pass through a store.Store. Only the Redis store gets charges with Totals.
type Totals struct {
	Quotas  []Total
	Settles bool // true for the second step, whose charge has no limits
}

// Total is one request's share of one quota.
type Total struct {
	// These two identify the total within its project. So it outlasts a change of the plan or the limit.
	Name  string
	Start time.Time // start of the day or month

	Amount int64 // what the request reserves, or has reserved
	Max    int64 // the quota
	Floor  int64 // usage that the gateway knows of, without reservations
	Used   int64 // what the request has really used; only for settling
}
