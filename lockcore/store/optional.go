package store

// DayKeeper is a Store that can declare support for per-caller daily limits, which require it to save
// ratelimit.Windows.Day. All stores in this module support them. With a store that doesn't, the gateway warns if the
// policy sets such a limit. storetest.RunCounting tests this support.
type DayKeeper interface {
	// KeepsDays reports whether the store counts each caller's daily requests. It doesn't contact the database.
	KeepsDays() bool
}

// LimitKeeper is a Store that can declare support for limits such as requests_per_hour, which require it to save
// ratelimit.Windows.Counts. All stores in this module support them. storetest.RunCounting tests this support.
//
// With a store that lacks it, the gateway warns if the policy sets such a limit. It also needs two calls to count a
// request against both its caller and its route.
type LimitKeeper interface {
	// KeepsLimits reports whether the store enforces Charge.Limits. It doesn't contact the database.
	KeepsLimits() bool
}
