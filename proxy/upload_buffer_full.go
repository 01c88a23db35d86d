package proxy

import (
	"net/http"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/middleware"
)

const maxUploadRetrySeconds = 30

// maxExtrapolation limits an upload's estimated duration to a multiple of the time measured so far. The start of an
// upload says little about its speed, because a few round trips or one lost packet can account for most of that time.
const maxExtrapolation = 5

// buffersFull returns the error for an upload that ran out of buffer memory partway through. Retry-After estimates
// how long the whole upload would take, because slow uploads that retry sooner refill the memory before any can finish.
//
// The elapsed time excludes the first page, so that a delay before the body doesn't make a fast upload look slow.
func buffersFull(elapsed time.Duration, received, length int) *middleware.Problem {
	if length < 0 { // a chunked body could be this large
		length = limitdef.MaxBufferedBody
	}
	seconds := elapsed.Seconds() * min(float64(length)/float64(received), maxExtrapolation)

	return &middleware.Problem{
		Status: http.StatusServiceUnavailable, Code: eventcode.TooManyUploads, Outcome: "not_applied",
		RetryAfter: min(max(1, int64(seconds)), maxUploadRetrySeconds), Text: eventcode.BuffersFull,
	}
}
