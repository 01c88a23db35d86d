package lockcore

import "time"

// Job makes a command also read or write a scheduled job's mark, which records the job's last success. The mark is
// stored as a lease on Key + ".done".
//
// The Step function ignores Job, and support for it is optional for stores. If the store ignores it, the gateway's
// response doesn't confirm the mark. Clients then write the mark themselves by acquiring Key + ".done".
type Job struct {
	// If Marked is true, an acquire also reads the mark, and a release records a success in it. A release writes the
	// mark only if it ends the caller's own lease. The write uses the command's Owner and Holder fields, and is exempt
	// from the quota and MaxLeases.
	Marked bool

	Period time.Duration // TTL of the mark that Release writes, MinTTL to MaxTTL
	Ago    time.Duration // time since the run ended, in whole milliseconds; used to backdate the mark's AcquiredAt
}
