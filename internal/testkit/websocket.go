package testkit

import (
	"io"
	"net/http"
	"testing"
)

// ServeWebSocket accepts a WebSocket connection and discards incoming data until the client disconnects.
func ServeWebSocket(t testing.TB, w http.ResponseWriter) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		t.Error(err)
		return
	}

	defer conn.Close() //nolint:errcheck // the client sees it
	_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	_, _ = io.Copy(io.Discard, conn)
}
