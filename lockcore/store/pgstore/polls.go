package pgstore

import "time"

const (
	// A batch locks its project's row while the gateway decides its polls, so large batches block the other gateways. But a
	// distant gateway runs few batches per second, so it needs enough polls to fill one while another runs.
	minPollLimit = 128
	maxPollLimit = 1024

	// roundTripPerPoll is the round trip time that allows one more poll.
	roundTripPerPoll = 80 * time.Microsecond
)

// PollLimit returns how many polls of one wait queue a gateway should have in flight. It doesn't ask the server.
func (s *pgStore) PollLimit() int { return pollLimitAt(s.decisionPool.RoundTrip()) }

func pollLimitAt(roundTrip time.Duration) int {
	return min(minPollLimit+int(roundTrip/roundTripPerPoll), maxPollLimit)
}
