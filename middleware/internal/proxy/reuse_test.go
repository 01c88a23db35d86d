package proxy_test

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/lockcore/store"
)

// serveRequests calls respond for each request on conn until respond returns false.
func serveRequests(conn net.Conn, respond func(r *http.Request) bool) {
	for buffer := bufio.NewReader(conn); ; {
		r, err := http.ReadRequest(buffer)
		if err != nil {
			return
		}
		if _, err := io.Copy(io.Discard, r.Body); err != nil || !respond(r) {
			return
		}
	}
}

// NTLM and Negotiate authenticate the connection itself, so reusing it would send the next client's request with the
// first client's identity.
func TestReuse_NotAfterConnectionAuthentication(t *testing.T) {
	t.Parallel()
	for header, shared := range map[string]bool{
		"WWW-Authenticate: NTLM": false, `WWW-Authenticate: Basic realm="a", negotiate abc`: false, "Persistent-Auth: true": false,
		"Authorization: Negotiate abc": false, "authorization: ntlm abc": false, "Authorization: Kerberos abc": false,
		"WWW-Authenticate: Basic": true, "Authorization: Basic NTLM": true,
	} {
		connections := make(chan struct{}, 10)
		g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
			connections <- struct{}{}
			serveRequests(conn, func(*http.Request) bool {
				_, err := io.WriteString(conn, "HTTP/1.1 200 OK\r\n"+header+"\r\nContent-Length: 0\r\n\r\n")
				return err == nil
			})
		}))
		first := g.get("/", header) // both sides send the header, though it only has meaning in one direction
		second := g.get("/")
		if first.StatusCode != http.StatusOK || second.StatusCode != http.StatusOK {
			t.Errorf("%s: got statuses %d and %d, want 200 for both requests", header, first.StatusCode, second.StatusCode)
		}
		if got := len(connections) == 1; got != shared {
			t.Errorf("%s: got %d connections for 2 requests, want reuse = %t", header, len(connections), shared)
		}
	}
}

// The request is billed, so the client must not be told that it was never sent.
func TestReuse_FailedRetryDoesNotHideTheFirstAttempt(t *testing.T) {
	t.Parallel()
	upstream, err := new(net.ListenConfig).Listen(t.Context(), "tcp", redistest.FreeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	defer upstream.Close() //nolint:errcheck // usually closed already
	go func() {
		conn, err := upstream.Accept()
		if err != nil {
			return
		}
		defer conn.Close() //nolint:errcheck // closing the connection is the injected fault
		_ = upstream.Close()
		serveRequests(conn, func(r *http.Request) bool {
			if r.URL.Path == "/last" {
				return false
			}
			_, err := io.WriteString(conn, emptyResponse)
			return err == nil
		})
	}()

	g := startGateway(t, "http://"+upstream.Addr().String())
	g.get("/first")
	if response := g.get("/last"); !strings.Contains(response.body, "may have processed") {
		t.Errorf("after a failed retry: got %d %s, want an error saying that the upstream may have processed the request", response.StatusCode, response.body)
	}
}

// The response can arrive before the goroutine that sends the body knows it has finished.
func TestReuse_KeepsConnectionAfterUploads(t *testing.T) {
	t.Parallel()
	var connections atomic.Int32
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		connections.Add(1)
		serveRequests(conn, func(*http.Request) bool {
			_, err := io.WriteString(conn, emptyResponse)
			return err == nil
		})
	}))
	g.proxy.SetLastPartTimeout(testTimeout)
	start := time.Now()
	client := g.connect()
	for range 200 {
		response := client.do("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n")
		if response.StatusCode != http.StatusOK || response.Close || response.err != nil {
			t.Fatalf("upload: got status %d, close = %v and error %v, want a full 200 response on an open connection", response.StatusCode, response.Close, response.err)
		}
	}
	retired := int(time.Since(start) / (10 * time.Second)) // upper bound on connections that age out on a busy machine
	if n := int(connections.Load()); n > 1+retired {
		t.Errorf("200 uploads used %d upstream connections, want at most %d", n, 1+retired)
	}
}

const emptyResponse = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"

// The upstream may have processed a request even if it never responded. So when a reused connection closes without a
// response, the gateway retries only safe requests, and only once.
func TestReuse_RetriesOnlySafeRequests(t *testing.T) {
	t.Parallel()
	arrived := make(chan string, 10)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		serveRequests(conn, func(r *http.Request) bool {
			if r.URL.Path == "/lost" {
				arrived <- r.Method
				return false
			}
			_, err := io.WriteString(conn, emptyResponse)
			return err == nil
		})
	}))
	for _, method := range []string{"GET", "HEAD", "OPTIONS", "TRACE", "DELETE", "POST", "PUT", "PATCH", "PROPFIND"} {
		for _, rest := range []string{
			"\r\n", "Content-Length: 3\r\n\r\nabc", "Content-Length: 0\r\n\r\n",
			"Idempotency-Key: k\r\n\r\n", "X-Idempotency-Key: k\r\nContent-Length: 0\r\n\r\n", "idempotency-key: k\r\nContent-Length: 3\r\n\r\nabc",
		} {
			for _, connection := range []string{"new", "reused"} {
				if connection == "reused" {
					g.get("/")
					g.get("/") // otherwise the upstream would seem to close each connection after one response
				}
				response := g.do(method + " /lost HTTP/1.1\r\nHost: x\r\n" + rest)
				if response.StatusCode != http.StatusBadGateway || method != "HEAD" && response.errorResponse().Code != protocol.CodeUpstream {
					t.Errorf("%s %q, %s connection: got status %d and body %s, want 502", method, rest, connection, response.StatusCode, response.body)
				}
				want := 1
				if connection == "reused" && slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, method) && !strings.Contains(rest, "Length") {
					want = 2
				}
				for range want {
					receive(t, arrived, "the request")
				}
				if len(arrived) > 0 {
					<-arrived
					t.Errorf("%s %q, %s connection: arrived more than %d times", method, rest, connection, want)
				}
			}
		}
	}
}

// The upstream closes each connection after one response without announcing it. The gateway usually notices before
// sending the next request, and uses another connection.
func TestReuse_SkipsConnectionsClosedByUpstream(t *testing.T) {
	t.Parallel()
	const clients, requests = 4, 100
	var mu sync.Mutex
	arrived := map[string]int{}
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		serveRequests(conn, func(r *http.Request) bool {
			mu.Lock()
			arrived[r.URL.Path]++
			mu.Unlock()
			_, _ = io.WriteString(conn, emptyResponse)
			return false
		})
	}))
	responses := map[string]response{}
	var all sync.WaitGroup
	for n := range clients {
		client := g.connect()
		all.Go(func() {
			for m := range requests {
				path := fmt.Sprintf("/%d/%d", n, m)
				response := client.do([]string{
					"GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n",
					"DELETE " + path + " HTTP/1.1\r\nHost: x\r\n\r\n",
					"POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc",
				}[m%3])
				mu.Lock()
				responses[path] = response
				mu.Unlock()
			}
		})
	}
	all.Wait()
	succeeded := 0
	for path, response := range responses {
		n := arrived[path]
		switch {
		case response.StatusCode == http.StatusOK:
			succeeded++
			if n != 1 {
				t.Errorf("%s succeeded, but arrived %d times", path, n)
			}
		case strings.Contains(response.body, "was not sent"):
			if n != 0 {
				t.Errorf("%s was reported as not sent, but arrived %d times", path, n)
			}
		case n > 1:
			t.Errorf("%s arrived %d times, want at most once", path, n)
		}
	}
	if succeeded < clients*requests/2 {
		t.Errorf("only %d of %d requests succeeded, want at least half", succeeded, clients*requests)
	}
}

// Like uWSGI, the upstream closes each connection shortly after its response, and drops a request that arrives meanwhile.
func TestReuse_StopsForAnUpstreamThatClosesWithoutNotice(t *testing.T) {
	log := testkit.CaptureLog(t)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		serveRequests(conn, func(*http.Request) bool {
			_, _ = io.WriteString(conn, emptyResponse)
			time.Sleep(20 * time.Millisecond)
			return false
		})
	}))
	c := g.connect()
	const post = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc"

	lost := 0
	testkit.Eventually(t, "the log suggests the fix", func() bool {
		if c.do(post).StatusCode != http.StatusOK {
			lost++
		}
		return log.Count("add-header = Connection: close") > 0
	})
	if lost > 2 {
		t.Errorf("%d POSTs failed before the warning, want at most the 2 that stop the reuse", lost)
	}

	for range 20 {
		if got := c.do(post); got.StatusCode != http.StatusOK {
			t.Fatalf("after the warning, a POST got %d, want 200", got.StatusCode)
		}
	}
}

// When traffic is light, an upstream with a short idle timeout also closes each connection after its first response.
func TestReuse_ResumesForAnUpstreamWithAShortIdleTimeout(t *testing.T) {
	log := testkit.CaptureLog(t)
	var reuses atomic.Int64
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		isFirst := true
		serveRequests(conn, func(r *http.Request) bool {
			if !isFirst {
				reuses.Add(1)
			}
			isFirst = false

			_, _ = io.WriteString(conn, emptyResponse)
			_ = conn.SetReadDeadline(time.Now().Add(250 * time.Millisecond))
			return r.URL.Path != "/rare"
		})
	}))
	c := g.connect()

	testkit.Eventually(t, "the gateway stops reusing connections", func() bool {
		c.do("DELETE /rare HTTP/1.1\r\nHost: x\r\n\r\n")
		return log.Count("has stopped reusing") > 0
	})
	testkit.Eventually(t, "frequent requests reuse connections", func() bool {
		c.do("GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		return reuses.Load() >= 5
	})
}

// A server that stops listening resets the connections that it hasn't accepted yet.
func TestReuse_ReplacesNewConnectionIfNothingWasSent(t *testing.T) {
	t.Parallel()
	stopping := listen(t)
	g := startGateway(t, "http://"+stopping.Addr().String())
	t.Cleanup(func() { _ = stopping.Close() })
	g.store.decide = func() (store.Decision, error) {
		if len(g.store.commands) == 1 { // a lease this close to expiry is rechecked between connecting and sending
			return lease(1, time.Nanosecond)()
		}
		if len(g.store.commands) == 2 {
			conn, err := stopping.Accept()
			if err != nil {
				return store.Decision{}, err
			}
			clientconn.Reset(conn)
			time.Sleep(50 * time.Millisecond)                                                      // let the reset arrive
			go http.Serve(stopping, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})) //nolint:errcheck,gosec // ends with the test
		}
		return lease(1, time.Minute)()
	}
	key := newCredential(t, auth.Grant{Kind: auth.ServiceRole})
	g.do("POST / HTTP/1.1\r\nHost: x\r\nX-Volcano-Fence: a=1\r\nAuthorization: Bearer "+key+"\r\n\r\n").want(t, "POST", "")
}

// A 204 response or a response to HEAD has no body, but an upstream may send one anyway, and that body may look like a
// response. The next request must not receive it.
func TestReuse_DropsConnectionWithLeftoverBytes(t *testing.T) {
	t.Parallel()
	const leftover = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nPOISON"
	server := httptest.NewUnstartedServer(nil) // for its certificate
	server.StartTLS()
	t.Cleanup(server.Close)
	for scheme, wrap := range map[string]func(net.Conn) net.Conn{
		"http": func(conn net.Conn) net.Conn { return conn },
		"https": func(conn net.Conn) net.Conn {
			return tls.Server(conn, &tls.Config{Certificates: server.TLS.Certificates, MinVersion: tls.VersionTLS12})
		},
	} {
		t.Run(scheme, func(t *testing.T) {
			t.Parallel()
			upstream := startRawUpstream(t, func(conn net.Conn) {
				conn = wrap(conn)
				serveRequests(conn, func(r *http.Request) bool {
					text := fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(r.URL.Path), r.URL.Path)
					switch r.Method {
					case http.MethodHead:
						text = fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(leftover), leftover)
					case http.MethodDelete:
						text = "HTTP/1.1 204 No Content\r\n\r\n" + leftover
					}
					_, err := io.WriteString(conn, text)
					return err == nil
				})
			})
			g := startGateway(t, strings.Replace(upstream, "http", scheme, 1), withMaxConns(4)) // few connections, so each is reused immediately
			g.proxy.TrustUpstream(server.Certificate())
			var all sync.WaitGroup
			for n := range 16 {
				method := []string{http.MethodGet, http.MethodHead, http.MethodGet, http.MethodDelete}[n%4]
				client := g.connect()
				all.Go(func() {
					for m := range 15 {
						path := fmt.Sprintf("/%d/%d", n, m)
						response := client.do(method + " " + path + " HTTP/1.1\r\nHost: x\r\n\r\n")
						unsent := response.StatusCode == http.StatusBadGateway && strings.Contains(response.body, "was not sent")
						if response.err != nil || method == http.MethodGet && response.body != path && !unsent {
							t.Errorf("%s: got status %d, body %q and error %v, want this request's own response", path, response.StatusCode, response.body, response.err)
						}
					}
				})
			}
			all.Wait()
		})
	}
}

// A stray body might not arrive until after the next request has been sent.
func TestReuse_NotAfterHEAD(t *testing.T) {
	t.Parallel()
	var connections atomic.Int32
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		connections.Add(1)
		afterHEAD := false
		serveRequests(conn, func(r *http.Request) bool {
			text := emptyResponse
			if afterHEAD {
				text = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nPOISON" + text
			}
			afterHEAD = r.Method == http.MethodHead
			_, err := io.WriteString(conn, text)
			return err == nil
		})
	}))
	g.do("HEAD / HTTP/1.1\r\nHost: x\r\n\r\n")
	if response := g.get("/"); response.body != "" || connections.Load() != 2 {
		t.Errorf("GET after HEAD: got body %q using %d connections, want an empty body and 2 connections", response.body, connections.Load())
	}
}

func TestReuse_DropsConnectionWithUnsolicitedResponse(t *testing.T) {
	t.Parallel()
	sent := make(chan struct{}, 1)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		serveRequests(conn, func(r *http.Request) bool {
			_, err := io.WriteString(conn, emptyResponse)
			if r.URL.Path == "/first" {
				_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nPOISON")
				sent <- struct{}{}
			}
			return err == nil
		})
	}), withMaxConns(1))
	for range 20 {
		g.get("/first")
		receive(t, sent, "the unsolicited response")
		if response := g.get("/second"); response.body != "" {
			t.Fatalf("request after an unsolicited response: got status %d and body %q, want an empty body", response.StatusCode, response.body)
		}
	}
}

// Reusing a buffer too early would leak one client's data to another.
func TestReuse_NeverLeaksDataBetweenClients(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		id := r.Header.Get("X-Id")
		if strings.ReplaceAll(id, r.URL.Path, "") != "" {
			t.Errorf("%s arrived with X-Id %.100q", r.URL.Path, id)
		}
		w.Header().Set("X-Id", id)
		if r.URL.RawQuery == "unread" { // respond while the body is still being sent
			_, _ = io.WriteString(w, id) //nolint:gosec // no browser reads this
			return
		}
		body, _ := io.ReadAll(r.Body) // a failure would show up in the response
		_, _ = w.Write(body)
	})
	g := startGateway(t, upstream)
	var all sync.WaitGroup
	for n := range 12 {
		client := g.connect()
		all.Go(func() {
			for m := range 25 {
				path := fmt.Sprintf("/%d/%d", n, m)
				id, body, query := strings.Repeat(path, 1+m*8), strings.Repeat(path, m%4*5000), ""
				want := body
				if m%5 == 0 {
					query, want = "?unread", id
				}
				response := client.do(fmt.Sprintf("POST %s HTTP/1.1\r\nHost: x\r\nX-Id: %s\r\nContent-Length: %d\r\n\r\n%s", path+query, id, len(body), body))
				if response.Header.Get("X-Id") != id || response.body != want {
					t.Errorf("%s: got status %d, X-Id %.100q, body %.100q and error %v, want this request's own ID and body", path, response.StatusCode, response.Header.Get("X-Id"), response.body, response.err)
				}
				if response.Close {
					client = g.connect()
				}
			}
		})
	}
	all.Wait()
}
