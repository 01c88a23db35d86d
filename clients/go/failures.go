package locks

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
)

// setupError indicates a misconfigured URL, API key or TLS setting. The request didn't reach a gateway, and retrying won't help.
type setupError struct{ error }

func (e setupError) Unwrap() error { return e.error }

// keyError means that the client has no usable API key, so it sent nothing.
type keyError struct{ error }

func (e keyError) Unwrap() error { return e.error }

// noResponseError means that a request failed before its response began.
type noResponseError struct{ error }

func (e noResponseError) Unwrap() error { return e.error }

// noGateway returns the error for a 2xx response that evidently came from some server other than a gateway.
func (c *Client) noGateway() error {
	return setupError{fmt.Errorf("invalid response%s: it doesn't come from a gateway, so check the URL", c.viaProxy())}
}

// isMismatch reports whether a connection failed because client and server don't trust each other,
// or speak different protocols.
func isMismatch(err error) bool {
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Op == "remote error" { // a TLS alert
		switch text := e.Err.Error(); text {
		case "tls: handshake failure", "tls: protocol version not supported", "tls: unrecognized name":
			return true
		default:
			return strings.Contains(text, "certificate")
		}
	}

	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	notHTTP := strings.Contains(err.Error(), "malformed HTTP") // net/http has no type for it
	return untrusted || notTLS || notHTTP || errors.Is(err, http.ErrSchemeMismatch)
}

// isLost reports whether err is the gateway's response that the lease has ended.
func isLost(err error) bool { return hasCode(err, codeLost) }

func hasCode(err error, code string) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Code == code
}

// isPermanent reports whether err looks like a caller or configuration error rather than an outage. See also [retrier].
func isPermanent(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		_, ok = errors.AsType[setupError](err)
		return ok
	}

	switch e.Status {
	case http.StatusUnauthorized:
		return !e.oldKey
	case http.StatusRequestTimeout, http.StatusConflict, http.StatusTooManyRequests:
		return false
	case http.StatusNotImplemented, http.StatusHTTPVersionNotSupported:
		return true
	}
	return e.Status < 500
}

// isRefusal reports whether a gateway refused a request for a reason that needs human attention.
func isRefusal(err error) bool { return isFromGateway(err) && isPermanent(err) }

// isKeyRefused reports whether err means that the API key is invalid or lacks a permission.
func isKeyRefused(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && (e.Status == http.StatusUnauthorized || e.Status == http.StatusForbidden)
}

func isUnknownHost(err error) bool {
	e, ok := errors.AsType[*net.DNSError](err)
	return ok && e.IsNotFound
}

// hadNoEffect reports whether a failed request is known to have changed nothing.
func hadNoEffect(err error) bool {
	if _, inDoubt := errors.AsType[doubtError](err); inDoubt || err == nil {
		return false
	}
	if e, ok := errors.AsType[*Error](err); ok && (e.Status < 500 || e.notApplied) {
		return true
	}

	e, ok := errors.AsType[*net.OpError](err)
	neverConnected := ok && e.Op == "dial"
	return neverConnected || stoppedAtProxy(err) || isPermanent(err)
}
