package proxy_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
)

// Request lines for openResponses.open. The response to each one stays open.
const (
	subscribe      = "GET /events HTTP/1.1"
	streamedPOST   = "POST /events HTTP/1.1"
	download       = "GET /chunks HTTP/1.1"
	unframed       = "GET /unframed HTTP/1.1" // the upstream ends the body by closing its connection
	http10Download = "GET /chunks HTTP/1.0"
)

// openResponses is a gateway whose upstream sends one event immediately, then holds each response open until finish is called.
type openResponses struct {
	*gateway
	project uuid.UUID
	finish  context.CancelFunc
}

func startOpenResponses(t *testing.T, options ...func(*configs.Settings)) openResponses {
	t.Helper()
	heads := map[string]string{
		"/events":   "Content-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n" + event + "\r\n",
		"/chunks":   "Content-Type: text/csv\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n" + event + "\r\n",
		"/unframed": "Content-Type: application/x-ndjson\r\n\r\n" + event,
	}
	finished, finish := context.WithCancel(t.Context())

	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close() //nolint:errcheck // a failure would show up at the client
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\n"+heads[r.URL.Path])

		<-finished.Done()
		if r.URL.Path != "/unframed" {
			_, _ = io.WriteString(conn, "0\r\n\r\n")
		}
	})
	return openResponses{startGateway(t, upstream, options...), uuid.New(), finish}
}

// expire makes the credentials of all open requests expire.
func (g openResponses) expire() { g.ahead.Store(int64(time.Hour)) }

// open sends each request with a key whose ID is "k" and reads the first event. It returns the remaining bodies, keyed
// by request.
func (g openResponses) open(requests ...string) map[string]io.Reader {
	g.t.Helper()
	key := newCredential(g.t, auth.Grant{Kind: auth.ServiceRole, Project: g.project, KeyID: "k", ExpiresAt: time.Now().Add(time.Hour)})

	bodies := map[string]io.Reader{}
	for _, request := range requests {
		client := g.connect()
		client.write(request + "\r\nHost: x\r\nAuthorization: Bearer " + key + "\r\n\r\n")

		r, err := http.ReadResponse(client.r, nil)
		if err == nil {
			_, err = io.ReadFull(r.Body, make([]byte, len(event)))
		}
		if err != nil || r.StatusCode != http.StatusOK {
			g.t.Fatalf("%s: got response %v and error %v, want 200 and an event", request, r, err)
		}
		bodies[request] = r.Body
	}
	return bodies
}

// wantEnd waits for the responses to the given requests to end, and checks whether they look complete.
func wantEnd(t *testing.T, bodies map[string]io.Reader, complete bool, requests ...string) {
	t.Helper()
	for _, request := range requests {
		_, err := io.ReadAll(bodies[request])
		if timeout, ok := err.(net.Error); ok && timeout.Timeout() { //nolint:errorlint // net/http doesn't wrap it
			t.Fatalf("%s: the response is still open", request)
		}
		if (err == nil) != complete {
			t.Errorf("%s: reading the rest of the body: got error %v, want complete = %v", request, err, complete)
		}
	}
}

func TestOpenResponses_SurviveExpiryAndPartialSuspension(t *testing.T) {
	t.Parallel()
	const suspended = "projects: {%s: {suspended: partly}}\n"
	for name, change := range map[string]func(openResponses){
		"expiry":     openResponses.expire,
		"suspension": func(g openResponses) { g.setPolicy(suspended, g.project) },
		"route with roles": func(g openResponses) {
			g.setPolicy(suspended+"routes: {/: {auth: {roles: [service_role]}}}", g.project)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startOpenResponses(t)
			bodies := g.open(streamedPOST, download, subscribe)

			change(g)
			wantEnd(t, bodies, true, subscribe) // opened last, so the gateway has checked the others by now

			g.finish()
			wantEnd(t, bodies, true, streamedPOST, download)
		})
	}
}

func TestOpenResponses_OnlyEventStreamsEndAfterGracePeriod(t *testing.T) {
	t.Parallel()
	g := startOpenResponses(t)
	g.proxy.SetPostStreamGrace(time.Millisecond)
	bodies := g.open(download, streamedPOST)

	g.setPolicy("projects: {%s: {suspended: partly}}", g.project)
	wantEnd(t, bodies, false, streamedPOST)

	g.finish()
	wantEnd(t, bodies, true, download)
}

// Each case expires the credential first, because an expiry must not mask a later loss of access.
func TestOpenResponses_AreVisiblyTruncatedWhenAccessIsWithdrawn(t *testing.T) {
	t.Parallel()
	for name, withdraw := range map[string]func(openResponses){
		"revocation":      func(g openResponses) { g.setPolicy("projects: {%s: {revoked_keys: [k]}}", g.project) },
		"full suspension": func(g openResponses) { g.setPolicy("projects: {%s: {suspended: fully}}", g.project) },
		"unlisted":        func(g openResponses) { g.setPolicy("unlisted_projects: deny\nprojects: {%s: {}}", uuid.New()) },
		"closed route":    func(g openResponses) { g.setPolicy("routes: {/: {auth: deny}}") },
		"new secret":      func(g openResponses) { _ = g.verifier.SetKeys([][]byte{bytes.ToUpper(secret)}, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startOpenResponses(t)
			bodies := g.open(streamedPOST, download, unframed, http10Download, subscribe)
			g.expire()
			wantEnd(t, bodies, true, subscribe)

			withdraw(g)
			wantEnd(t, bodies, false, streamedPOST, download, unframed, http10Download)
		})
	}
}

func TestOpenResponses_DownloadTakesNoStreamSlotAndFinishesAtShutdown(t *testing.T) {
	t.Parallel()
	g := startOpenResponses(t, func(s *configs.Settings) { s.UpstreamMaxWebSockets = 1 })
	bodies := g.open(download, subscribe)

	go g.proxy.Drain(t.Context())
	wantEnd(t, bodies, true, subscribe)

	g.finish()
	wantEnd(t, bodies, true, download)
}
