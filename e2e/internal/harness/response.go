package harness

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

// Response is a response from the gateway. Some of its methods are assertions, which fail the test on a mismatch. These
// include every method that returns nothing or returns the Response for chaining.
type Response struct {
	t              testing.TB
	gateway        *Gateway
	Request        Request
	Status         int
	Header         http.Header
	Body           string
	Sent, Received time.Time
}

func (r Response) String() string {
	return fmt.Sprintf("%s %s: %d %s", r.Request.Method, r.Request.Path, r.Status, r.Body)
}

// Want checks the status and error code. Pass an empty code for a successful response.
func (r Response) Want(status int, code string) Response {
	r.t.Helper()
	if err := r.Check(status, code); err != nil {
		r.t.Fatal(err)
	}
	return r
}

// Check is like Want, but returns an error instead of failing the test. That makes it safe to call from any goroutine.
func (r Response) Check(status int, code string) error {
	p := r.ErrorBody()
	switch {
	case r.Status != status || p.Code != code:
		return fmt.Errorf("%v, want %d %s", r, status, code)
	case uuid.Validate(r.Header.Get(RequestIDHeader)) != nil:
		return fmt.Errorf("%v has the request id %q", r, r.Header.Values(RequestIDHeader))
	case r.Body != "" && r.Header.Get("Content-Type") != "application/json":
		return fmt.Errorf("%v has the type %q", r, r.Header.Get("Content-Type"))
	case status >= http.StatusBadRequest && p.Error == "":
		return fmt.Errorf("%v has no error text", r)
	}
	return nil
}

// Parse decodes the body.
func (r Response) Parse(body any) {
	r.t.Helper()
	if err := json.Unmarshal([]byte(r.Body), body); err != nil {
		r.t.Fatalf("%v: %v", r, err)
	}
}

// Number returns the integer value of the named header, which must appear exactly once.
func (r Response) Number(name string) int {
	r.t.Helper()
	n, err := strconv.ParseUint(strings.Join(r.Header.Values(name), ","), 10, 31)
	if err != nil {
		r.t.Fatalf("%v: header %s: %v", r, name, err)
	}
	return int(n)
}

// ErrorBody is the body of an error response.
type ErrorBody struct {
	Error       string    `json:"error"`
	Code        string    `json:"code"`
	AvailableAt time.Time `json:"available_at"`
	Outcome     string    `json:"outcome"`
}

// ErrorBody returns the error in the body, or the zero value for a successful response.
func (r Response) ErrorBody() (p ErrorBody) {
	_ = json.Unmarshal([]byte(r.Body), &p) // successful responses have no error body
	return p
}

// Mentions checks that the error message contains all the given words.
func (r Response) Mentions(words ...string) Response {
	r.t.Helper()
	for _, word := range words {
		if !strings.Contains(r.ErrorBody().Error, word) {
			r.t.Fatalf("%v doesn't mention %q", r, word)
		}
	}
	return r
}

// Lease is the body of a successful acquire, renew or read.
type Lease struct {
	ExpiresAt time.Time `json:"expires_at"`
	Token     int64     `json:"fencing_token"`
}

// HeldLock describes a lock that's held.
type HeldLock struct {
	Lease
	Key        string    `json:"key"` // set only in list responses
	Holder     string    `json:"holder"`
	AcquiredAt time.Time `json:"acquired_at"`
}

// ParseLease returns the lease in the body, or an error if there is none.
func (r Response) ParseLease() (l Lease, err error) {
	err = json.Unmarshal([]byte(r.Body), &l)
	if err == nil && (l.Token == 0 || l.ExpiresAt.IsZero()) {
		err = fmt.Errorf("%v has no lease", r)
	}
	return l, err
}

// Granted returns the lease of a successful acquire (201) or renew (200).
func (r Response) Granted(status int) Lease {
	r.t.Helper()
	l, err := r.Want(status, "").ParseLease()
	if err != nil {
		r.t.Fatal(err)
	}
	return l
}

// Shows checks that a read returned exactly the lease l.
func (r Response) Shows(l Lease) {
	r.t.Helper()
	if got := r.Granted(http.StatusOK); got.Token != l.Token || !got.ExpiresAt.Equal(l.ExpiresAt) {
		r.t.Fatalf("%v, want %+v", r, l)
	}
}

// Free checks that a read reported the lock as free.
func (r Response) Free() {
	r.t.Helper()
	if r.Want(http.StatusOK, ""); r.Body != `{"held":false}` {
		r.t.Fatalf("%v, want a free lock", r)
	}
}

// Quota holds the values of a response's X-RateLimit headers.
type Quota struct{ Limit, Remaining, Reset int }

// Quota returns the quota headers, which must be present.
func (r Response) Quota() Quota {
	r.t.Helper()
	return Quota{r.Number("X-RateLimit-Limit"), r.Number("X-RateLimit-Remaining"), r.Number("X-RateLimit-Reset")}
}

// Uncounted checks that the response has no quota headers.
func (r Response) Uncounted() Response {
	r.t.Helper()
	for name := range r.Header {
		if strings.HasPrefix(strings.ToLower(name), "x-ratelimit") {
			r.t.Fatalf("%v has the header %s", r, name)
		}
	}
	return r
}
