package proxy_test

import (
	"io"
	"strings"
	"testing"
)

// These tests send more bytes than fit in an idle stream's small buffer. buffers_test.go tests a pause at every byte.

func TestPause_LargeTrailersAreForwarded(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).call()
	call.begin(usageOf(1))

	end := "0\r\nSum: " + strings.Repeat("x", 12_000) + "\r\n\r\n"
	call.api.write(end)
	call.customer.want(end)
}

func TestPause_TruncatedStreamDoesNotLookComplete(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).call()
	call.begin(usageOf(1), strings.Repeat(" ", 5000), usageOf(2))

	_ = call.api.Close()
	if rest, _ := io.ReadAll(call.customer.r); len(rest) > 0 {
		t.Errorf("after the API had closed its connection, the customer got %q, want no last chunk", rest)
	}
}

func TestWebSocket_LargeMessageArrivesWithThe101(t *testing.T) {
	t.Parallel()
	call := startPricedGateway(t).callWith("GET / HTTP/1.1", "Connection: Upgrade", "Upgrade: websocket")

	message := "\x81\x7e\x27\x10" + strings.Repeat("0123456789", 1000)
	call.api.write(webSocketResponse + message)
	call.customer.wantWebSocket()
	call.customer.want(message)

	call.api.write(hello)
	call.customer.want(hello)
}
