package locks

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// ErrLost means that the lock was lost before the work finished, so another worker may have run concurrently. Check for
// it with [errors.Is].
var ErrLost = errors.New("lock lost")

// ErrWorkTimeout means that the work took longer than [WorkTimeout] allows. That ends the lease, so
// the error matches [ErrLost] too.
var ErrWorkTimeout = errors.New("the work timed out")

// ErrNested means that the caller requested a lock that it already holds. Either its context carries a lease on that
// lock, or it's running under a "gateway run" command that holds the lock.
var ErrNested = errors.New("the caller already runs under this lock, so it would wait for itself")

// ErrNotRecorded means that the work passed to [Client.Once] or [Client.Every] succeeded, but the success couldn't be recorded.
var ErrNotRecorded = errors.New("the job has succeeded, but that couldn't be recorded, so another worker may run it again")

// HeldError means that another worker holds the lock. Its times are on the gateway's clock.
type HeldError struct {
	Holder      string // human-readable name of the holder
	AcquiredAt  time.Time
	AvailableAt time.Time // when the lock becomes free if the holder does nothing
	Position    int       // 1-based queue position after a wait; 0 if the gateway doesn't report it

	response *Error
	waited   bool      // true if the gateway confirmed that it honored the wait preference
	at       time.Time // estimated time of the response (may be up to a second too early); zero if unknown
}

// Error implements error.
func (e *HeldError) Error() string {
	return e.Describe(func(t time.Time) string { return t.Local().Format(time.DateTime) })
}

// Describe is like Error, but formats times with the given function.
func (e *HeldError) Describe(format func(time.Time) string) string {
	text := "held by " + cmp.Or(e.Holder, "another worker")
	switch {
	case e.isReserved():
		text = "kept for a worker that has waited longer"
	case !e.AcquiredAt.IsZero():
		text += " since " + format(e.AcquiredAt)
	}

	if e.Position > 0 {
		text += ", " + ordinal(e.Position) + " in line"
	}
	return text
}

// isReserved reports whether the lock has no holder yet but is reserved for the next waiter.
func (e *HeldError) isReserved() bool { return e.Holder == "next in line" }

func ordinal(n int) string {
	ending := "th"
	isTeen := n%100/10 == 1
	if last := n % 10; !isTeen && last >= 1 && last <= 3 {
		ending = [...]string{1: "st", 2: "nd", 3: "rd"}[last]
	}
	return strconv.Itoa(n) + ending
}

// Unwrap returns the response, an [*Error].
func (e *HeldError) Unwrap() error { return e.response }

// Error is an error response.
type Error struct {
	Status    int    // HTTP status
	Code      string // machine-readable code, such as lock_rate_limited; empty if a proxy responded
	Message   string // human-readable explanation
	RequestID string // ID of the request in the gateway's audit log

	retryAfter time.Duration // the Retry-After header, capped at a minute; 0 if there is none
	notApplied bool          // true if the gateway reported that the request had no effect
	oldKey     bool          // true if the refused API key has since been replaced in the key file
	job        *jobState     // job state returned with lease_limit_reached, if the acquire requested it
	noTunnel   bool          // true if a proxy refused to connect, so the request wasn't sent
	viaProxy   string        // phrase naming the proxy, if the response may have come from one
}

// Error implements error.
func (e *Error) Error() string {
	text := fmt.Sprintf("%s (%d", e.Message, e.Status)
	if e.Code != "" {
		text += " " + e.Code
	}
	if e.RequestID != "" {
		text += ", request " + e.RequestID
	}
	return text + e.viaProxy + ")"
}

// newError returns a [*HeldError] or an [*Error].
func newError(response *http.Response, body []byte) error {
	var b struct {
		Error, Code, Holder, Outcome string
		AcquiredAt                   time.Time `json:"acquired_at"`
		AvailableAt                  time.Time `json:"available_at"`
		Job                          *jobState
	}
	_ = json.Unmarshal(body, &b) // a proxy's response may not be JSON

	e := &Error{
		Status:     response.StatusCode,
		Code:       b.Code,
		Message:    cmp.Or(b.Error, http.StatusText(response.StatusCode)),
		RequestID:  response.Header.Get("X-Volcano-Request-Id"),
		retryAfter: retryAfter(response.Header),
		notApplied: b.Outcome == "not_applied",
		job:        b.Job,
	}
	if to := response.Header.Get("Location"); to != "" {
		e.Message = "Redirected to " + to + ": use the URL of that server."
	}
	if e.Status == http.StatusProxyAuthRequired {
		e.Message = proxyWantsPassword
	}
	if e.Code != codeHeld {
		return e
	}

	held := &HeldError{
		Holder: b.Holder, AcquiredAt: b.AcquiredAt, AvailableAt: b.AvailableAt,
		response: e, waited: response.Header.Get("Preference-Applied") != "",
	}
	held.Position, _ = strconv.Atoi(response.Header.Get("X-Volcano-Lock-Position")) // 0 without the header
	if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil && !b.AvailableAt.IsZero() {
		held.at = b.AvailableAt.Add(-time.Duration(seconds) * time.Second)
	}
	return held
}

const (
	codeChanged    = "lock_changed"
	codeHeld       = "lock_held"
	codeInvalid    = "invalid_request"
	codeLeaseLimit = "lease_limit_reached"
	codeLost       = "lock_ownership_lost"
	codeRateLimit  = "lock_rate_limited"
)

func retryAfter(header http.Header) time.Duration {
	seconds, err := strconv.Atoi(header.Get("Retry-After"))
	if err != nil || seconds < 0 {
		return 0
	}
	return time.Duration(min(seconds, 60)) * time.Second
}

// wrapWithKey prefixes a non-nil error with the lock's key.
func wrapWithKey(key string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", key, err)
}
