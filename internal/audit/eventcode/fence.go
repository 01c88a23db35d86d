package eventcode

import (
	"strconv"
	"strings"
)

// LeaseEnded is the code of a request whose fence doesn't name the lock's current lease.
const LeaseEnded = "lease_ended"

const sentFence = "the request sent "

// SentFence returns the reason for LeaseEnded. Only that has the request's fencing token: the event's own is that of the
// current lease.
func SentFence(token int64) string { return sentFence + strconv.FormatInt(token, 10) }

// ParseSentFence is the inverse of SentFence. It returns 0 for any other reason, like the empty one of 0.16.0.
func ParseSentFence(reason string) int64 {
	digits, isFence := strings.CutPrefix(reason, sentFence)
	token, err := strconv.ParseInt(digits, 10, 64)
	if !isFence || err != nil {
		return 0
	}
	return token
}
