package middleware

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/testkit"
)

// refusingApp refuses every request without reading its body. For a forwarded request, it first calls beforeRefusal.
func refusingApp(beforeRefusal func()) *fiber.App {
	app := NewApp(Observer{HasRegistry: true}, func(*fasthttp.RequestCtx) error {
		beforeRefusal()
		return Forbidden("No.")
	})
	app.Use(NotFound)
	return app
}

func chunkedHead(path, headers string) string {
	return "POST " + path + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n" + headers + "\r\n"
}

func TestRefusedBody_AnnouncesCloseUnlessItEnds(t *testing.T) {
	t.Parallel()
	address := listen(t, refusingApp(func() {}), nil)
	largeHeader := "Cookie: " + strings.Repeat("a", typicalHeaderBytes) + "\r\n" // cleared before the body is read
	large := strings.Repeat("1000\r\n"+strings.Repeat("a", 0x1000)+"\r\n", maxRefusedBody/0x1000+1)

	for _, path := range []string{"/orders", "/locks/a/lease", "/registry/projects"} {
		for name, test := range map[string]struct {
			headers, body string
			wantClose     bool
		}{
			"complete":                  {body: "1\r\na\r\n0\r\n\r\n"},
			"unfinished":                {body: "1\r\na\r\n", wantClose: true},
			"unfinished, large headers": {headers: largeHeader, body: "1\r\na\r\n", wantClose: true},
			"complete, but too large":   {body: large + "0\r\n\r\n", wantClose: true},
		} {
			_, send := dial(t, address)
			if response, _ := send(chunkedHead(path, test.headers) + test.body); response.Close != test.wantClose {
				t.Errorf("%s, %s: got Connection: close %t, want %t", path, name, response.Close, test.wantClose)
			}
		}
	}
}

func TestRefusedBody_WaitsForASecondPacketUnlessConnectionsAreScarce(t *testing.T) {
	t.Parallel()
	refuse := func(connections int) *http.Response {
		clients := make(chan io.Writer, 1)
		app := refusingApp(func() { _, _ = io.WriteString(<-clients, "1\r\na\r\n0\r\n\r\n") })
		client, send := dial(t, listenWithLimit(t, app, nil, connections))
		clients <- client
		response, _ := send(chunkedHead("/orders", ""))
		return response
	}

	// A busy machine can miss the deadline.
	testkit.Eventually(t, "a refusal that keeps its connection", func() bool { return !refuse(100).Close })

	if !refuse(1).Close {
		t.Error("refusal on the listener's last connection: got no Connection: close, want it to close instead of waiting")
	}
}
