package socket

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestIsError_RecognizesPlatformErrorCodes(t *testing.T) {
	c, peer := connectTCP(t)
	_, refused := new(net.Dialer).DialContext(t.Context(), "tcp", peer.LocalAddr().String()) // the port is taken, but not listening

	_ = ResetOnClose(peer).Close()
	var reset error
	testkit.Eventually(t, "a write fails", func() bool {
		_, reset = io.WriteString(c, "x")
		return reset != nil
	})

	for _, err := range []error{refused, reset, io.EOF, nil} {
		if got, want := IsError(err, syscall.ECONNREFUSED), errors.Is(err, refused); got != want {
			t.Errorf("the error %q counts as a refusal: %t, want %t", err, got, want)
		}
		if got, want := IsError(err, syscall.EPIPE, syscall.ECONNRESET), errors.Is(err, reset); got != want {
			t.Errorf("the error %q counts as a reset: %t, want %t", err, got, want)
		}
	}
}
