// Package distance recommends a timeout for a store with high network latency.
package distance

import (
	"fmt"
	"time"
)

// Need describes how much time a store request can spend on the network.
type Need struct {
	RoundTrip  time.Duration
	RoundTrips int // worst-case number of round trips per request
}

func (n Need) total() time.Duration { return time.Duration(n.RoundTrips) * n.RoundTrip }

// Timeout returns a sufficient value for GATEWAY_STORE_TIMEOUT, in whole seconds.
func (n Need) Timeout() time.Duration { return n.total().Truncate(time.Second) + time.Second }

// Advice returns a message recommending a longer timeout, or "" if the given one is sufficient.
func (n Need) Advice(timeout time.Duration) string {
	if n.total() <= timeout {
		return ""
	}
	return fmt.Sprintf("a round trip takes %v, so requests may time out: set GATEWAY_STORE_TIMEOUT to at least %v",
		n.RoundTrip.Round(time.Millisecond), n.Timeout())
}
