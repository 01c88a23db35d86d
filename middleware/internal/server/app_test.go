package server_test

import (
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

func TestApp_StalledBodyDoesNotBlockOtherClients(t *testing.T) {
	const stalls = "POST /locks/a/lease HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n"
	for name, hasKey := range map[string]bool{"refused": false, "not yet counted": true} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, requesttest.Released)
			address := requesttest.ListenWithLimit(t, f.App, nil, 1)
			key := "Authorization: Bearer " + f.Key + "\r\n"

			head := stalls
			if hasKey {
				head += key + protocol.HeaderLockToken + ": " + requesttest.LockTokenText + "\r\nExpect: 100-continue\r\n"
			}
			_, send := requesttest.Dial(t, address)
			send(head + "\r\n")

			_, send = requesttest.Dial(t, address)
			if response, body := send("DELETE /locks/a HTTP/1.1\r\nHost: x\r\n" + key + "\r\n"); response.StatusCode != http.StatusNoContent {
				t.Errorf("a request alongside the stalled one got %d %s, want 204", response.StatusCode, body)
			}
		})
	}
}

func TestApp_SlowAdmissionLeavesTimeForTheBody(t *testing.T) {
	app := server.NewApp(server.Observer{}, func(c *fasthttp.RequestCtx) error {
		if c.RequestBodyStream() != nil {
			c.SetBody(c.PostBody())
			return nil
		}
		c.SetStatusCode(http.StatusContinue)
		return c.Conn().SetDeadline(time.Unix(1, 0)) // as if admission had outlasted both deadlines of a new TLS connection
	})

	_, send := requesttest.Dial(t, requesttest.Listen(t, app, nil))
	send("POST / HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n")
	if response, body := send("abc"); response.StatusCode != http.StatusOK || body != "abc" {
		t.Errorf("a body sent right after 100 Continue: got %d %s, want 200 abc", response.StatusCode, body)
	}
}

func TestApp_BareLineFeedIsRefusedImmediately(t *testing.T) {
	address := requesttest.Listen(t, newFixture(t, requesttest.Released).App, nil)
	for _, text := range []string{
		"GET / HTTP/1.1\nHost: x\n\n", "GET /locks/a HTTP/1.1\nHost: x\r\n\r\n", "GET / HTTP/1.1\n", "POST /locks/a/lease HTTP/1.1\nHost: x\nContent-Length: 3\n\nabc",
	} {
		_, send := requesttest.Dial(t, address)
		send("GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		if response, body := send(text); response.StatusCode != http.StatusBadRequest || !strings.Contains(body, "CRLF") {
			t.Errorf("%q: got %d %s, want 400 with an error about CRLF", text, response.StatusCode, body)
		}
	}
}

func TestApp_BodyMayHaveBareLineFeeds(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) {
		now := time.Now()
		return store.Decision{At: now, Lease: lockcore.Result{Verdict: lockcore.Granted, ExpiresAt: now.Add(time.Minute)}}, nil
	})
	c, send := requesttest.Dial(t, requesttest.Listen(t, f.App, nil))
	for range 2 {
		for _, part := range []string{
			"POST /locks/a/lease HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + f.Key + "\r\n" + protocol.HeaderLockToken + ": " + requesttest.LockTokenText + "\r\n",
			"Content-Length: 20\r\n\r\n", "{\n\n", "\"ttl_seconds\"\n",
		} {
			if _, err := io.WriteString(c, part); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Millisecond) // so that the parts arrive one by one
		}
		if response, body := send(":5}"); response.StatusCode != http.StatusCreated {
			t.Errorf("acquire with bare line feeds in its body: got %d %s, want 201", response.StatusCode, body)
		}
	}
}

func TestApp_ResponseDoesNotWaitForTheNextRequest(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	_, send := requesttest.Dial(t, requesttest.Listen(t, f.App, nil))
	head := " HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + f.Key + "\r\n"
	response, _ := send("DELETE /locks/a" + head + "\r\nPOST /locks/a/lease" + head + "Content-Length: 3\r\n\r\n")
	if response.StatusCode != http.StatusNoContent {
		t.Errorf("force release followed by an incomplete request: got status %d, want 204", response.StatusCode)
	}
	if response, _ = send("abc"); response.StatusCode != http.StatusBadRequest {
		t.Errorf("second request, once complete: got status %d, want 400", response.StatusCode)
	}
}

func TestApp_ErrorResponseToHEADHasNoBody(t *testing.T) {
	c, _ := requesttest.Dial(t, requesttest.Listen(t, newFixture(t, requesttest.Released).App, nil))
	if _, err := io.WriteString(c, "HEAD /locks HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nX: "+strings.Repeat("x", request.TypicalHeaderBytes)+"\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	response, err := io.ReadAll(c)
	if err != nil || !strings.HasPrefix(string(response), "HTTP/1.1 401") || !strings.HasSuffix(string(response), "\r\n\r\n") {
		t.Errorf("HEAD without a key: got %q (error: %v), want 401 without a body", response, err)
	}
}

func TestApp_PlainHTTPOnTheTLSPort(t *testing.T) {
	_, send := requesttest.Dial(t, requesttest.Listen(t, newFixture(t, requesttest.Released).App, &tls.Config{MinVersion: tls.VersionTLS12}))
	response, body := send("GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	if response.StatusCode != http.StatusBadRequest || !strings.Contains(body, "https") || response.Header.Get("Content-Type") != "application/json" {
		t.Errorf("plain HTTP on the TLS port: got %d %s with headers %v, want a JSON 400 that mentions https", response.StatusCode, body, response.Header)
	}
}

// By the time the request times out, the write deadline set during the handshake has passed.
func TestApp_StalledFirstRequestOverTLSGetsItsResponse(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	pair := certtest.Valid(t)
	certificate, err := tls.X509KeyPair([]byte(pair.Cert), []byte(pair.Key))
	if err != nil {
		t.Fatal(err)
	}

	plain, _ := requesttest.Dial(t, requesttest.Listen(t, newFixture(t, requesttest.Released).App, &tls.Config{Certificates: []tls.Certificate{certificate}}))
	conn := tls.Client(plain, &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // our own server
	_ = conn.SetDeadline(time.Now().Add(time.Minute))                // if this or the write fails, so does the read
	_, _ = io.WriteString(conn, "POST /locks/a/lease HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n")

	if got, err := io.ReadAll(conn); !strings.HasPrefix(string(got), "HTTP/1.1 408") {
		t.Errorf("a request without its body got %q (error: %v), want 408", got, err)
	}
}

// The client reads only after it has sent everything. It would lose the response if the gateway reset
// the connection meanwhile.
func TestApp_EarlyRefusalReachesTheClient(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	address := requesttest.Listen(t, f.App, nil)
	const size = 8 << 20
	for text, want := range map[string]int{
		"GET / HTTP/1.1\r\nX: " + strings.Repeat("x", size) + "\r\n\r\n": http.StatusRequestHeaderFieldsTooLarge,
		"POST /locks/a/lease HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + f.Key + "\r\n" + protocol.HeaderLockToken + ": " + requesttest.LockTokenText +
			"\r\nTransfer-Encoding: chunked\r\n\r\n800000\r\n" + strings.Repeat(" ", size) + "\r\n0\r\n\r\n": http.StatusRequestEntityTooLarge,
	} {
		_, send := requesttest.Dial(t, address)
		if response, body := send(text); response.StatusCode != want {
			t.Errorf("oversized request: got %d %s, want %d", response.StatusCode, body, want)
		}
	}
}

// The metrics types are internal, so programs that embed the gateway leave these fields nil.
func TestNewApp_WorksWithoutMetrics(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) {
		now := time.Now()
		lease := lockcore.Result{Verdict: lockcore.Granted, FencingToken: 1, ExpiresAt: now.Add(time.Hour), Leases: 1}
		return store.Decision{At: now, Lease: lease, Quota: ratelimit.NewResult(true, 1, 1, now)}, nil
	})
	f.locks.Refusals, f.locks.Leases, f.locks.QuotaUse = nil, nil, nil
	f.App = server.NewApp(server.Observer{}, nil)
	f.locks.AddRoutes(f.App)
	if response, body := f.Acquire(); response.StatusCode != http.StatusCreated {
		t.Errorf("acquire without metrics: got %d %v, want 201", response.StatusCode, body)
	}
}
