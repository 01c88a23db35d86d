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

// The requests whose responses stay open, for answers.open.
const (
	subscribe   = "GET /events HTTP/1.1"
	ask         = "POST /events HTTP/1.1"
	download    = "GET /chunks HTTP/1.1"
	unframed    = "GET /unframed HTTP/1.1" // the upstream ends the body by closing its connection
	oldDownload = "GET /chunks HTTP/1.0"
)

// answers is a gateway whose upstream sends one event at once, and the end of each response after finish.
type answers struct {
	*gateway
	project uuid.UUID
	finish  context.CancelFunc
}

func startAnswers(t *testing.T, options ...func(*configs.Settings)) answers {
	t.Helper()
	heads := map[string]string{
		"/events":   "Content-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n" + event + "\r\n",
		"/chunks":   "Content-Type: text/csv\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n" + event + "\r\n",
		"/unframed": "Content-Type: application/x-ndjson\r\n\r\n" + event,
	}
	finished, finish := context.WithCancel(t.Context())

	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close() //nolint:errcheck // the client sees it
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\n"+heads[r.URL.Path])

		<-finished.Done()
		if r.URL.Path != "/unframed" {
			_, _ = io.WriteString(conn, "0\r\n\r\n")
		}
	})
	return answers{startGateway(t, upstream, options...), uuid.New(), finish}
}

// expire makes the credentials of all open requests expire.
func (a answers) expire() { a.ahead.Store(int64(time.Hour)) }

// open sends each request with the key k, reads its first event, and returns the rest of the bodies by request.
func (a answers) open(requests ...string) map[string]io.Reader {
	a.t.Helper()
	key := newCredential(a.t, auth.Grant{Kind: auth.ServiceRole, Project: a.project, KeyID: "k", ExpiresAt: time.Now().Add(time.Hour)})

	bodies := map[string]io.Reader{}
	for _, request := range requests {
		client := a.connect()
		client.write(request + "\r\nHost: x\r\nAuthorization: Bearer " + key + "\r\n\r\n")

		r, err := http.ReadResponse(client.r, nil)
		if err == nil {
			_, err = io.ReadFull(r.Body, make([]byte, len(event)))
		}
		if err != nil || r.StatusCode != http.StatusOK {
			a.t.Fatalf("%s: got %v, %v, want 200 and an event", request, r, err)
		}
		bodies[request] = r.Body
	}
	return bodies
}

// wantEnd waits for the end of some responses, and checks whether they look complete.
func wantEnd(t *testing.T, bodies map[string]io.Reader, complete bool, requests ...string) {
	t.Helper()
	for _, request := range requests {
		_, err := io.ReadAll(bodies[request])
		if timeout, ok := err.(net.Error); ok && timeout.Timeout() { //nolint:errorlint // net/http doesn't wrap it
			t.Fatalf("%s: the response is still open", request)
		}
		if (err == nil) != complete {
			t.Errorf("%s: reading to the end gave the error %v; should the body look complete? %v", request, err, complete)
		}
	}
}

func TestAnswers_OutlastExpiryAndPartialSuspension(t *testing.T) {
	t.Parallel()
	const suspended = "projects: {%s: {suspended: partly}}\n"
	for name, change := range map[string]func(answers){
		"expiry":           answers.expire,
		"suspension":       func(a answers) { a.setPolicy(suspended, a.project) },
		"route with roles": func(a answers) { a.setPolicy(suspended+"routes: {/: {auth: {roles: [service_role]}}}", a.project) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startAnswers(t)
			bodies := a.open(ask, download, subscribe)

			change(a)
			wantEnd(t, bodies, true, subscribe) // it was opened last, so the others have been checked by now

			a.finish()
			wantEnd(t, bodies, true, ask, download)
		})
	}
}

func TestAnswers_OnlyEventStreamsEndAfterTheGrace(t *testing.T) {
	t.Parallel()
	a := startAnswers(t)
	a.proxy.SetAnswerGrace(time.Millisecond)
	bodies := a.open(download, ask)

	a.setPolicy("projects: {%s: {suspended: partly}}", a.project)
	wantEnd(t, bodies, false, ask)

	a.finish()
	wantEnd(t, bodies, true, download)
}

// Each case starts from an expired credential, because the expiry must not hide what comes after it.
func TestAnswers_AreCutOffVisiblyWhenAccessIsWithdrawn(t *testing.T) {
	t.Parallel()
	for name, withdraw := range map[string]func(answers){
		"revocation":      func(a answers) { a.setPolicy("projects: {%s: {revoked_keys: [k]}}", a.project) },
		"full suspension": func(a answers) { a.setPolicy("projects: {%s: {suspended: fully}}", a.project) },
		"unlisted":        func(a answers) { a.setPolicy("unlisted_projects: deny\nprojects: {%s: {}}", uuid.New()) },
		"closed route":    func(a answers) { a.setPolicy("routes: {/: {auth: deny}}") },
		"new secret":      func(a answers) { _ = a.verifier.SetKeys([][]byte{bytes.ToUpper(secret)}, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := startAnswers(t)
			bodies := a.open(ask, download, unframed, oldDownload, subscribe)
			a.expire()
			wantEnd(t, bodies, true, subscribe)

			withdraw(a)
			wantEnd(t, bodies, false, ask, download, unframed, oldDownload)
		})
	}
}

func TestAnswers_DownloadTakesNoStreamSlotAndFinishesAtShutdown(t *testing.T) {
	t.Parallel()
	a := startAnswers(t, func(s *configs.Settings) { s.UpstreamMaxWebSockets = 1 })
	bodies := a.open(download, subscribe)

	go a.proxy.Drain(t.Context())
	wantEnd(t, bodies, true, subscribe)

	a.finish()
	wantEnd(t, bodies, true, download)
}
