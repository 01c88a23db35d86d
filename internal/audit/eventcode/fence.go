package eventcode

import (
	"strconv"
	"strings"
)

// LeaseEnded is the code for a request whose fencing token doesn't match the lock's current lease.
const LeaseEnded = "lease_ended"

const sentFence = "the request sent "

// SentFence returns the Reason text for a LeaseEnded event. That text is the only record of the fencing token that the
// request sent, because the event's FencingToken field holds the current lease's token.
func SentFence(token int64) string { return sentFence + strconv.FormatInt(token, 10) }

// ParseSentFence is the inverse of SentFence. It returns 0 for any other reason, such as the empty one that 0.16.0 records.
func ParseSentFence(reason string) int64 {
	digits, isFence := strings.CutPrefix(reason, sentFence)
	token, err := strconv.ParseInt(digits, 10, 64)
	if !isFence || err != nil {
		return 0
	}
	return token
}
