package proxy_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
)

func withTimeout(timeout time.Duration) func(*configs.Settings) {
	return func(s *configs.Settings) { s.UpstreamTimeout = timeout }
}

func withMaxConns(n int) func(*configs.Settings) {
	return func(s *configs.Settings) { s.UpstreamMaxConns = n }
}

func TestResponseTimeout_Returns504(t *testing.T) {
	t.Parallel()
	silent := startRawUpstream(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	for name, upstream := range map[string]string{
		"no response":      silent,
		"no TLS handshake": strings.Replace(silent, "http:", "https:", 1),
	} {
		response := startGateway(t, upstream, withTimeout(100*time.Millisecond)).get("/")
		if response.StatusCode != http.StatusGatewayTimeout || response.errorResponse().Code != protocol.CodeUpstreamTimeout || !strings.Contains(response.body, "may have processed") {
			t.Errorf("%s: got status %d and body %s, want a 504 saying that the upstream may have processed the request", name, response.StatusCode, response.body)
		}
	}
}

// The response timeout limits only how long the upstream keeps the client waiting.
func TestResponseTimeout_DoesNotLimitTransfers(t *testing.T) {
	t.Parallel()
	const pause = shortTimeout + shortTimeout/5
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(w, r.Body)
		if length, isSlow := strings.CutPrefix(r.URL.Path, "/slow/"); isSlow {
			w.Header().Set("Content-Length", length)
			flush(w)
			time.Sleep(pause)
			_, _ = io.WriteString(w, "end")
		}
	})
	g := startGateway(t, upstream, withTimeout(shortTimeout))
	t.Run("slow response", func(t *testing.T) {
		t.Parallel()
		for _, length := range []string{"", "3"} {
			if response := g.get("/slow/" + length); response.body != "end" || response.err != nil {
				t.Errorf("length %q: got status %d, body %q and error %v, want the body \"end\"", length, response.StatusCode, response.body, response.err)
			}
		}
	})
	t.Run("slow upload", func(t *testing.T) {
		t.Parallel()
		client := g.connect()
		client.write("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nbeg\r\n")
		time.Sleep(pause)
		client.write("2\r\nin\r\n0\r\n\r\n")
		if response := client.read(http.MethodPost); response.body != "begin" || response.err != nil {
			t.Errorf("got status %d, body %q and error %v, want the body \"begin\"", response.StatusCode, response.body, response.err)
		}
	})
	t.Run("WebSocket", func(t *testing.T) {
		t.Parallel()
		upstream, _ := startWebSocketUpstream(t)
		socket := startGateway(t, upstream, withTimeout(shortTimeout)).openWebSocket()
		time.Sleep(pause)
		socket.wantEcho("still open")
	})
}

func TestIdleTimeout_EndsStalledClientRequest(t *testing.T) {
	t.Parallel()
	upload := func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }
	respondFirst := func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex() // HTTP/1 supports it
		flush(w)
		upload(w, r)
	}
	for name, c := range map[string]struct {
		request string
		handle  http.HandlerFunc
		status  int // expected status, or 0 if the connection is just closed
	}{
		"upload":                             {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\nabc", upload, http.StatusRequestTimeout},
		"chunked upload":                     {"POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n", upload, http.StatusRequestTimeout},
		"download":                           {"GET /length HTTP/1.1\r\nHost: x\r\n\r\n", writeForever, 0},
		"download of unknown length":         {"GET / HTTP/1.1\r\nHost: x\r\n\r\n", writeForever, 0},
		"HTTP/1.0 download":                  {"GET / HTTP/1.0\r\nHost: x\r\n\r\n", writeForever, 0},
		"upload after the response":          {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\nabc", respondFirst, 0},
		"HTTP/1.0 upload after the response": {"POST / HTTP/1.0\r\nHost: x\r\nContent-Length: 100000\r\n\r\nabc", respondFirst, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ended := make(chan struct{}, 1)
			upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
				c.handle(w, r)
				ended <- struct{}{}
			})
			g := startGateway(t, upstream).streamingBodies()
			g.proxy.SetBodyIdleTimeout(100 * time.Millisecond)
			client := g.connect()
			client.write(c.request)
			receive(t, ended, "the end of the request at the upstream")
			if c.status == 0 {
				return
			}
			if response := client.read(http.MethodPost); response.StatusCode != c.status || response.errorResponse().Code != protocol.CodeRequestTimeout {
				t.Errorf("stalled upload: got status %d and body %s, want %d", response.StatusCode, response.body, c.status)
			}
		})
	}
}

func TestIdleTimeout_DoesNotApplyToQuietUpstream(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "event")
		flush(w)
		time.Sleep(shortTimeout + shortTimeout/5)
	}))
	g.proxy.SetBodyIdleTimeout(shortTimeout)
	if response := g.get("/"); response.body != "event" || response.err != nil {
		t.Errorf("quiet upstream: got body %q and error %v, want \"event\" and a clean end", response.body, response.err)
	}
}

// writeForever writes until the connection is closed.
func writeForever(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/length" {
		w.Header().Set("Content-Length", fmt.Sprint(1<<40))
	}
	for block := make([]byte, 64<<10); ; {
		if _, err := w.Write(block); err != nil {
			return
		}
	}
}

func TestDisconnect_EndsTheRequest(t *testing.T) {
	t.Parallel()
	wait := func(http.ResponseWriter, *http.Request) {}
	read := func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }
	stream := func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "event")
		flush(w)
	}
	for name, c := range map[string]struct {
		request string
		handle  http.HandlerFunc // runs before the upstream waits for the disconnect
	}{
		"before the response":        {"GET / HTTP/1.1\r\nHost: x\r\n\r\n", wait},
		"after a small upload":       {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc", read},
		"after a large upload":       {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n" + strings.Repeat("x", 100_000), read},
		"during an upload":           {"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\nabc", read},
		"during a chunked upload":    {"POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nabc", read},
		"with another request sent":  {"GET / HTTP/1.1\r\nHost: x\r\n\r\nGET /2 HTTP/1.1\r\nHost: x\r\n\r\n", wait},
		"during a silent stream":     {"GET / HTTP/1.1\r\nHost: x\r\n\r\n", stream},
		"during a silent 1.0 stream": {"GET / HTTP/1.0\r\nHost: x\r\n\r\n", stream},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			started, ended := make(chan struct{}, 1), make(chan struct{}, 1)
			upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/after" {
					return
				}
				started <- struct{}{}
				c.handle(w, r)
				<-r.Context().Done()
				ended <- struct{}{}
			})
			g := startGateway(t, upstream, withMaxConns(1))
			if strings.Contains(name, "during") && strings.Contains(name, "upload") {
				g.streamingBodies() // otherwise the upstream would never see the request
			}
			client := g.connect()
			client.write(c.request)
			receive(t, started, "the request")
			if strings.Contains(name, "stream") {
				readHead(client.r)
			}
			_ = client.Close()
			receive(t, ended, "the end of the request at the upstream")
			if response := g.get("/after"); response.StatusCode != http.StatusOK {
				t.Errorf("the upstream connection is still in use: status %d, %s", response.StatusCode, response.body)
			}
		})
	}
}

func TestHalfClose_ClientStillGetsTheResponse(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		"GET / HTTP/1.1\r\nHost: x\r\n\r\n", "GET /stream HTTP/1.1\r\nHost: x\r\n\r\n", "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc",
	} {
		t.Run(request, func(t *testing.T) {
			t.Parallel()
			closed := make(chan struct{})
			upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
				<-closed
				if r.URL.Path == "/stream" {
					flush(w)
				}
				time.Sleep(shortTimeout) // so the gateway notices that the client has closed its side
				_, _ = io.WriteString(w, "response")
			})
			client := startGateway(t, upstream).connect()
			client.write(request)
			if half, ok := client.Conn.(*net.TCPConn); !ok || half.CloseWrite() != nil {
				t.Fatal("can't half-close the connection")
			}
			close(closed)
			if response := client.read(http.MethodGet); response.body != "response" || response.err != nil {
				t.Errorf("after a half-close: got status %d, body %q and error %v, want the body \"response\"", response.StatusCode, response.body, response.err)
			}
		})
	}
}

func TestMaxConns_ExcessRequestsWait(t *testing.T) {
	t.Parallel()
	const limit, clients = 2, 8
	var active atomic.Int64
	upstream := startUpstream(t, func(http.ResponseWriter, *http.Request) {
		if n := active.Add(1); n > limit {
			t.Errorf("the upstream got %d concurrent requests, want at most %d", n, limit)
		}
		time.Sleep(10 * time.Millisecond) // give more requests time to arrive
		active.Add(-1)
	})
	g := startGateway(t, upstream, withMaxConns(limit))
	var all sync.WaitGroup
	for range clients {
		client := g.connect()
		client.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		all.Go(func() {
			if r, err := http.ReadResponse(client.r, nil); err != nil || r.StatusCode != http.StatusOK {
				t.Errorf("queued request: got response %v and error %v, want 200", r, err)
			}
		})
	}
	all.Wait()
}

func TestMaxConns_QueuedRequestTimesOut(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/endless" {
			t.Errorf("%s was forwarded", r.URL.Path)
		}
		flush(w)
		<-r.Context().Done()
	})
	g := startGateway(t, upstream, withMaxConns(1), withTimeout(shortTimeout))
	testkit.Eventually(t, "the upstream responds in time", func() bool { // on a busy machine, it may not
		client := g.connect()
		client.write("GET /endless HTTP/1.1\r\nHost: x\r\n\r\n")
		return strings.HasPrefix(readHead(client.r), "HTTP/1.1 200 ")
	})
	response := g.get("/")
	if response.StatusCode != http.StatusGatewayTimeout || response.errorResponse().Code != protocol.CodeUpstreamTimeout || !strings.Contains(response.body, "was not sent") {
		t.Errorf("queued request: got status %d and body %s, want a 504 saying that it was not sent", response.StatusCode, response.body)
	}
}
