package lockcore

import "time"

// Job makes a command also read or write the mark of a scheduled job. The mark records the job's last success. It's
// stored as the lease of the lock Key + ".done".
//
// Step ignores Job, and a store may ignore it too. With such a store, the gateway's response doesn't confirm the mark,
// so clients acquire the lock Key + ".done" themselves.
type Job struct {
	// Marked makes Acquire read the mark, and Release record a success in it. Only a release that ends the caller's own
	// lease writes the mark, with the command's Owner and Holder. Neither the quota nor MaxLeases refuses that.
	Marked bool

	Period time.Duration // TTL of the mark that Release writes, MinTTL to MaxTTL
	Ago    time.Duration // time since the run ended, in whole milliseconds; that end becomes the mark's AcquiredAt
}
