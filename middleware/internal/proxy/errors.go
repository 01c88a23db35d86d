package proxy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Errors that can end an exchange. All requests share these values, so never modify them.
var (
	errClientLeft = &request.ErrorResponse{
		Status: eventcode.StatusClientLeft, Code: "client_left", Text: "The client closed the connection before the response was sent.",
	}
	errTooManyUploads = &request.ErrorResponse{
		Status: http.StatusServiceUnavailable, Code: eventcode.TooManyUploads, Outcome: "not_applied", RetryAfter: 1,
		Text: "Too many HTTP/2 uploads are in progress, so the request was not forwarded. Try again, or use HTTP/1.1.",
	}
	errIncompleteBody = apicall.ErrIncompleteBody
	errNoSlot         = upstreamTimeout("No upstream connection became free in time; the request was not sent. Try again.",
		errors.New("no upstream connection became free in time"))
	errQueueFull = upstreamTimeout("Too many requests are waiting for the upstream; the request was not sent. Try again.",
		errors.New("all upstream connections are busy and too many requests are waiting"))
	errNoSpace = upstreamTimeout("Too many requests are in progress at the gateway; the request was not sent. Try again.",
		traffic.ErrConnections)
	errNoSpaceForStream = upstreamTimeout("Too many WebSockets and event streams are open at the gateway; the request was not sent. Try again.",
		traffic.ErrConnections)
	errTooManyStreams = upstreamTimeout("Too many WebSockets or event streams are open; the request was not sent. "+
		"Try again, or ask the gateway's operator to raise GATEWAY_UPSTREAM_MAX_WEBSOCKETS.",
		fmt.Errorf("timed out waiting for a free stream slot: %w", traffic.ErrStreamSlots))
	errResponseTimeout = upstreamTimeout("The upstream did not respond in time; it may have processed the request.",
		errors.New("timed out waiting for the upstream's response"))
	errNoStreamSlot = upstreamUnavailable("The upstream processed the request, but the gateway has too many event streams open to relay the response.",
		fmt.Errorf("too many event streams: %w", traffic.ErrStreamSlots))
	errNoSpaceForResponse = upstreamUnavailable(errNoStreamSlot.Text, traffic.ErrConnections)

	errStreamEnded   = errors.New("the gateway has ended the stream")
	errStreamDrained = fmt.Errorf("%w, because it's shutting down", errStreamEnded)
	errStopped       = errors.New("the gateway has stopped")
	errUnsent        = errors.New("nothing was sent")
	errNoResponse    = errors.New("the upstream closed the connection")

	errLeaseUnconfirmed = errors.New("lease not confirmed during the upload")
)

// errorResponse converts the error from a failed exchange into the error returned to the client.
func (x *exchange) errorResponse(err error) error {
	cause := x.lifetime.OnCancel(nil) // why the exchange was cancelled; nil if it wasn't

	// If the response timeout expired before the request could be sent, err is more informative than the timeout.
	lacksSlot := errors.Is(err, errNoSlot) || errors.Is(err, errQueueFull) || errors.Is(err, errTooManyStreams)
	isUnsent := lacksSlot || errors.Is(err, traffic.ErrConnections) || socket.IsError(err, syscall.ECONNREFUSED)
	timedOutUnsent := isUnsent && errors.Is(cause, errResponseTimeout)
	if cause != nil && !timedOutUnsent {
		err = cause // err is only a consequence of the cancellation
	}

	// Report a disconnect during an upload as an incomplete body. The traffic monitor could mistake errClientLeft for a
	// sign that the API is slow.
	if errors.Is(err, errClientLeft) && x.upload != nil && !x.sent.Load() {
		return errIncompleteBody
	}

	if errorResponse, ok := errors.AsType[*request.ErrorResponse](err); ok {
		return errorResponse
	}

	switch _, isLateCORS := errors.AsType[*lateCORSError](err); {
	case errors.Is(err, fiber.ErrNotFound), isLateCORS, errors.Is(err, hooks.ErrNewFilter): // the policy changed while the request waited
		return err
	case errors.Is(err, errStopped) && !x.sendStarted:
		return upstreamUnavailable("The gateway is shutting down; the request was not sent. Try again.", err)
	case errors.Is(err, errStopped):
		return upstreamUnavailable("The gateway shut down before the upstream responded; it may have processed the request.", err)
	case errors.Is(err, errUnsent) && !x.sendStarted:
		return upstreamUnavailable("The upstream can't be reached"+whyUnreachable(err)+"; the request was not sent. Try again.", err)
	case isClientTooSlow(err):
		return fiber.ErrRequestTimeout
	case errors.Is(err, errInvalidResponse):
		return upstreamUnavailable("The upstream sent an invalid HTTP response; it may have processed the request.", err)
	}
	return upstreamUnavailable("The upstream closed the connection before it had responded; it may have processed the request.",
		mask.HTTPError(err, errNoResponse))
}

// whyUnreachable returns the kind of connection failure in parentheses, or "" if it's unknown. The text goes to both the
// client and the audit event, so it never quotes err, which may contain internal addresses.
func whyUnreachable(err error) string {
	_, isDNS := errors.AsType[*net.DNSError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, isNotTLS := errors.AsType[tls.RecordHeaderError](err)
	netErr, isNetwork := errors.AsType[net.Error](err)

	switch {
	case isDNS:
		return " (DNS lookup failed)"
	case isUntrusted:
		return " (certificate not accepted)"
	case isNotTLS:
		return " (the port doesn't use TLS)"
	case strings.Contains(err.Error(), "tls: "): // crypto/tls exports no types for its other errors
		return " (TLS handshake failed)"
	case socket.IsError(err, syscall.ECONNREFUSED):
		return " (connection refused)"
	case socket.IsError(err, syscall.EHOSTUNREACH, syscall.ENETUNREACH):
		return " (no route to host)"
	case errors.Is(err, io.EOF), socket.IsError(err, syscall.ECONNRESET, syscall.EPIPE):
		return " (connection closed)"
	case isNetwork && netErr.Timeout():
		return " (connection timed out)"
	}
	return ""
}

// isClientsFault reports whether the client caused a cancellation, for example with a disconnect or a bad upload.
func isClientsFault(cause error) bool {
	if errorResponse, ok := errors.AsType[*request.ErrorResponse](cause); ok {
		return errorResponse.Status < http.StatusInternalServerError
	}
	return isClientTooSlow(cause)
}

// isClientTooSlow reports whether err is a timeout on the client connection. An upstream timeout has the same
// underlying error but is wrapped in errUnsent or errNoResponse.
func isClientTooSlow(err error) bool {
	fromUpstream := errors.Is(err, errUnsent) || errors.Is(err, errNoResponse)
	return errors.Is(err, os.ErrDeadlineExceeded) && !fromUpstream
}

func upstreamUnavailable(text string, cause error) *request.ErrorResponse {
	return &request.ErrorResponse{Status: http.StatusBadGateway, Code: protocol.CodeUpstream, Text: text, Cause: cause}
}

func upstreamTimeout(text string, cause error) *request.ErrorResponse {
	return &request.ErrorResponse{Status: http.StatusGatewayTimeout, Code: protocol.CodeUpstreamTimeout, Text: text, Cause: cause}
}
