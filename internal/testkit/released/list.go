package released

import "slices"

// releases has the commits whose data is in each store's testdata, the oldest first. Add a new release here, and the
// stores' tests open its data.
var releases = []string{
	"cb5295e", "215a077", "c53052f", "73aae419", "3996f59d", "9e0145a1", "a5b2e2d1", "2ec8a79e", "789f0bcd", "d85769ed", "104342ea",
	"4aff86e2", "7e5c0088", "9aa1d19f", "ea9607cc",
}

// The first release that stored each kind of data.
const (
	FirstWithHistory  = "cb5295e"
	FirstWithRecords  = "215a077" // lines, usage and lists, but no keys and no gaps
	FirstWithDays     = "c53052f" // callers' counts for the day
	FirstWithRegistry = "73aae419"
	FirstWithReceipts = "3996f59d"
	FirstWithWindows  = "d85769ed" // counts for any period, and the totals of small quotas
	FirstWithLevels   = "104342ea" // permits and token buckets
	FirstWithChanges  = "9aa1d19f" // the log of usage changes
)

// Since returns a release and all later ones.
func Since(first string) []string {
	return slices.Clone(releases[slices.Index(releases, first):])
}
