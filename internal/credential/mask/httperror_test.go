package mask

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestHTTPError_HidesTheResponse(t *testing.T) {
	for _, response := range []string{
		"the-secret\r\n\r\n", "HTTP/1.1 the-secret\r\n\r\n", "HTTP/1.1 200 OK\r\nthe-secret\r\n\r\n",
		"HTTP/1.1 200 OK\r\nSet-Cookie: the-secret\x01\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: the-secret\r\n\r\n",
	} {
		_, err := http.ReadResponse(bufio.NewReader(strings.NewReader(response)), nil)
		if err == nil {
			t.Fatalf("net/http accepted %q, want a parse error", response)
		}
		if got := HTTPError(fmt.Errorf("context: %w", err)); got.Error() != "invalid HTTP response" {
			t.Errorf("response %q: got error %q, want \"invalid HTTP response\"", response, got)
		}
	}
}

func TestHTTPError_HidesTheURL(t *testing.T) {
	err := &url.Error{Op: "Get", URL: "https://a/?the-secret", Err: io.EOF}
	if got := HTTPError(err); got != io.EOF { //nolint:errorlint // must be the cause itself, not a wrapper that contains the URL
		t.Errorf("HTTPError(%v) = %v, want a bare io.EOF", err, got)
	}
}

func TestHTTPError_KeepsOtherErrors(t *testing.T) {
	known := errors.New("known")
	for _, err := range []error{io.EOF, fmt.Errorf("more: %w", io.ErrUnexpectedEOF), &net.OpError{Op: "dial", Err: errors.New("refused")}, fmt.Errorf("more: %w", known)} {
		if got := HTTPError(err, known); !errors.Is(got, err) {
			t.Errorf("HTTPError(%v) = %v, want the original error", err, got)
		}
	}
}
