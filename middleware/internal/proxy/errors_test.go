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
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/middleware/internal/request"
)

// A dial timeout is either os.ErrDeadlineExceeded or context.DeadlineExceeded, depending on a race in package net, so
// this can't be tested reliably with a real connection.
func TestErrorResponse_UpstreamTimeoutIsNotBlamedOnClient(t *testing.T) {
	timeout := &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	for name, c := range map[string]struct {
		step  error
		begun bool
		want  string
	}{
		"first connection":  {errUnsent, false, "was not sent"},
		"second connection": {errUnsent, true, "may have processed"},
		"response":          {errNoResponse, true, "may have processed"},
	} {
		got := (&exchange{sendStarted: c.begun}).errorResponse(fmt.Errorf("%w: %w", c.step, timeout))

		errorResponse, ok := errors.AsType[*request.ErrorResponse](got)
		if !ok || errorResponse.Status != http.StatusBadGateway || !strings.Contains(errorResponse.Text, c.want) {
			t.Errorf("timeout of the %s: got %v, want 502 with %q", name, got, c.want)
		}
	}

	if got := (&exchange{sendStarted: true}).errorResponse(timeout); !errors.Is(got, fiber.ErrRequestTimeout) {
		t.Errorf("client timeout: got %v, want 408", got)
	}
}

func TestErrorResponse_SaysWhyTheUpstreamIsUnreachable(t *testing.T) {
	const host = "api.internal"
	dial := func(err error) error { return &net.OpError{Op: "dial", Net: "tcp", Err: err} }
	for _, c := range []struct {
		cause error
		want  string
	}{
		{dial(os.NewSyscallError("connect", syscall.ECONNREFUSED)), "reached (connection refused);"},
		{dial(&net.DNSError{Name: host, IsTimeout: true}), "reached (DNS lookup failed);"},
		{dial(os.ErrDeadlineExceeded), "reached (connection timed out);"},
		{&tls.CertificateVerificationError{Err: errors.New(host)}, "reached (certificate not accepted);"},
		{tls.RecordHeaderError{Msg: host}, "reached (the port doesn't use TLS);"},
		{&net.OpError{Op: "remote error", Err: tls.AlertError(40)}, "reached (TLS handshake failed);"},
		{dial(os.NewSyscallError("connect", syscall.EHOSTUNREACH)), "reached (no route to host);"},
		{io.EOF, "reached (connection closed);"},
		{errors.New(host), "reached;"},
	} {
		got := (&exchange{}).errorResponse(fmt.Errorf("%w: %w", errUnsent, c.cause)).Error()
		if want := "The upstream can't be " + c.want + " the request was not sent. Try again."; got != want {
			t.Errorf("connecting failed with %q: got %q, want %q", c.cause, got, want)
		}
	}
}
