package lockcore

import "time"

// Job makes a command also read or write a scheduled job's mark, which records the job's last success. The mark is
// stored as a lease on Key + ".done".
//
// Step ignores Job, and a store may ignore it too. In that case the gateway's response doesn't confirm the mark, so
// clients acquire Key + ".done" themselves.
type Job struct {
	// Marked makes Acquire read the mark and Release record a success in it. A release writes the mark only if it ends
	// the caller's own lease. The write uses the command's Owner and Holder, and is exempt from the quota and
	// MaxLeases.
	Marked bool

	Period time.Duration // TTL of the mark that Release writes, MinTTL to MaxTTL
	Ago    time.Duration // time since the run ended, in whole milliseconds; used to backdate the mark's AcquiredAt
}
