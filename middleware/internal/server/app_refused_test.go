package server

import (
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// refusingApp refuses every request without reading its body. For a forwarded request, it first calls beforeRefusal.
func refusingApp(beforeRefusal func(*fasthttp.RequestCtx)) *fiber.App {
	app := NewApp(Observer{HasRegistry: true}, func(c *fasthttp.RequestCtx) error {
		beforeRefusal(c)
		return request.Forbidden("No.")
	})
	app.Use(request.NotFound)
	return app
}

func chunkedHead(path, headers string) string {
	return "POST " + path + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n" + headers + "\r\n"
}

func TestRefusedBody_AnnouncesCloseUnlessItEnds(t *testing.T) {
	t.Parallel()
	address := requesttest.Listen(t, refusingApp(func(*fasthttp.RequestCtx) {}), nil)
	largeHeader := "Cookie: " + strings.Repeat("a", request.TypicalHeaderBytes) + "\r\n" // cleared before the body is read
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
			_, send := requesttest.Dial(t, address)
			if response, _ := send(chunkedHead(path, test.headers) + test.body); response.Close != test.wantClose {
				t.Errorf("%s, %s: got Connection: close %t, want %t", path, name, response.Close, test.wantClose)
			}
		}
	}
}

func TestRefusedBody_WaitsForSlowPiecesUnlessConnectionsAreScarce(t *testing.T) {
	t.Parallel()
	refuse := func(connections int) *http.Response {
		refused := make(chan struct{})
		client, send := requesttest.Dial(t, requesttest.ListenWithLimit(t, refusingApp(func(*fasthttp.RequestCtx) { close(refused) }), nil, connections))

		var sending sync.WaitGroup
		defer sending.Wait()
		sending.Go(func() {
			<-refused
			for range 4 {
				time.Sleep(20 * time.Millisecond)
				_, _ = io.WriteString(client, "3\r\nabc\r\n")
			}
			_, _ = io.WriteString(client, "0\r\n\r\n")
		})

		response, _ := send(chunkedHead("/orders", ""))
		return response
	}

	// A busy machine can miss the deadline.
	testkit.Eventually(t, "a refusal that keeps its connection", func() bool { return !refuse(100).Close })

	if !refuse(1).Close {
		t.Error("refusal on the listener's last connection: got no Connection: close, want it to close instead of waiting")
	}
}

// Refusals need no credential, so their waits must not use up the capacity of other clients.
func TestRefusedBody_WaitingConnectionIsNotBusy(t *testing.T) {
	t.Parallel()
	conns := make(chan net.Conn, 1)
	address := requesttest.ListenWithLimit(t, refusingApp(func(c *fasthttp.RequestCtx) { conns <- c.Conn() }), nil, 100)

	testkit.Eventually(t, "no connection is busy halfway through the wait", func() bool {
		client, send := requesttest.Dial(t, address)
		began := time.Now()
		if _, err := io.WriteString(client, chunkedHead("/orders", "")); err != nil {
			t.Fatal(err)
		}
		conn := testkit.Receive(t, conns, "the refusal")

		time.Sleep(refusedBodyWait / 2)
		busy := clientconn.PressureOn(conn).Listener.Used
		isWaiting := time.Since(began) < refusedBodyWait

		send("0\r\n\r\n")
		return isWaiting && busy == 0
	})
}
