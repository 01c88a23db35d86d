package released

import "slices"

// releases lists the commits whose data is in each store's testdata, oldest first. Adding a release here makes the
// store tests open its data.
var releases = []string{
	"cb5295e", "215a077", "c53052f", "73aae419", "3996f59d", "9e0145a1", "a5b2e2d1", "2ec8a79e", "789f0bcd", "d85769ed", "104342ea",
	"4aff86e2", "7e5c0088", "9aa1d19f", "ea9607cc", "e8b45e3d", "10d34ef4", "bf17952d", "34bd0867", "fb7b5f39", "985802d4",
	"6a091f57", "4225b4a0",
}

// The first release that stored each kind of data.
const (
	FirstWithHistory  = "cb5295e"
	FirstWithRecords  = "215a077" // wait queues, usage, jobs and gateways; the API key list and usage gaps came later
	FirstWithDays     = "c53052f" // per-caller daily counters
	FirstWithRegistry = "73aae419"
	FirstWithReceipts = "3996f59d"
	FirstWithWindows  = "d85769ed" // counters for arbitrary periods, and totals for small quotas
	FirstWithLevels   = "104342ea" // permits and token buckets
	FirstWithChanges  = "9aa1d19f" // the usage change log
)

// Since returns the given release and all later ones.
func Since(first string) []string {
	return slices.Clone(releases[slices.Index(releases, first):])
}
