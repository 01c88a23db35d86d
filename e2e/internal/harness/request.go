package harness

import (
	"fmt"
	"net/http"

	"github.com/google/uuid"
)

// The headers of a lock request.
const (
	AuthorizationHeader = "Authorization"
	LockTokenHeader     = "X-Volcano-Lock-Token" //nolint:gosec // only the name of a header
	HolderHeader        = "X-Volcano-Lock-Holder"
	RequestIDHeader     = "X-Volcano-Request-Id"
)

// Request is a request for a Client to send. Its headers override the client's defaults, and a header with no values
// removes the default.
type Request struct {
	Method, Path string // Path is sent verbatim in the request line
	Body         string
	Header       http.Header
}

// Acquire returns a request that acquires a lock for ttl seconds.
func Acquire(key string, token uuid.UUID, ttl int) Request {
	return Request{http.MethodPost, "/locks/" + key + "/lease", TTLBody(ttl), TokenHeader(token)}
}

// AcquireSlot returns a request that acquires one of a lock's slots for ten minutes.
func AcquireSlot(key string, token uuid.UUID, slots int) Request {
	r := Acquire(key, token, 600)
	r.Body = fmt.Sprintf(`{"ttl_seconds":600,"slots":%d}`, slots)
	return r
}

// Renew returns a request that extends a lease to ttl seconds from now.
func Renew(key string, token uuid.UUID, ttl int) Request {
	return Request{http.MethodPatch, "/locks/" + key + "/lease", TTLBody(ttl), TokenHeader(token)}
}

// Release returns a request that releases a lock held with token.
func Release(key string, token uuid.UUID) Request {
	return Request{Method: http.MethodDelete, Path: "/locks/" + key + "/lease", Header: TokenHeader(token)}
}

// Read returns a request for a lock's state.
func Read(key string) Request { return Request{Method: http.MethodGet, Path: "/locks/" + key} }

// ForceRelease returns a request that frees a lock regardless of its owner.
func ForceRelease(key string) Request {
	return Request{Method: http.MethodDelete, Path: "/locks/" + key}
}

// Get returns a GET request for path.
func Get(path string) Request { return Request{Method: http.MethodGet, Path: path} }

// With returns a copy of r with the named header set to values.
func (r Request) With(name string, values ...string) Request {
	header := http.Header{name: values}
	for other, values := range r.Header {
		if other != name {
			header[other] = values
		}
	}
	r.Header = header
	return r
}

// TTLBody returns the body of an acquire or a renewal.
func TTLBody(ttl int) string { return fmt.Sprintf(`{"ttl_seconds":%d}`, ttl) }

// TokenHeader returns a header with a lock token.
func TokenHeader(token uuid.UUID) http.Header { return http.Header{LockTokenHeader: {token.String()}} }
