package proxy

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/middleware"
)

const maxUploadRetrySeconds = 30

// bufferProblem converts an error from the spool to the response, and returns any other error unchanged.
//
// Retry-After is the time that the upload has taken so far, because slow uploads that retry sooner refill the spool
// before any can finish.
func (p *Proxy) bufferProblem(err error, elapsed time.Duration) error {
	var text string
	var cause error
	switch {
	case errors.Is(err, spool.ErrNoSpace):
		text = eventcode.NoDiskSpace
	case errors.Is(err, spool.ErrTooManyFiles):
		text = eventcode.TooManyFiles
	case errors.Is(err, spool.ErrUnusable):
		text = eventcode.NoTempFile
		cause = fmt.Errorf("%w; %s", err, spool.Advice)
		p.tempFileFailure.Note()
	default:
		return err
	}

	return &middleware.Problem{
		Status: http.StatusServiceUnavailable, Code: eventcode.TooManyUploads, Outcome: "not_applied",
		RetryAfter: min(max(1, int64(elapsed.Seconds())), maxUploadRetrySeconds), Text: text, Cause: cause,
	}
}
