package proxy_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/auth"
)

const lockedRoutes = `routes:
  /: {auth: optional}
  /report: {lock: report}
  /hurried: {lock: report, timeout: 1s}
  /web: {lock: report, preflight: forward}
  GET /report/*: {auth: off, lock: none}
  /jobs/{id}/*: {auth: service_role, lock: "job:{id}"}`

func bearerOf(t *testing.T, kind auth.Kind, permissions ...string) string {
	t.Helper()
	return "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: kind, Permissions: permissions})
}

func TestRequiredLock(t *testing.T) {
	t.Parallel()
	key := bearerOf(t, auth.ServiceRole)
	fenced := func(line, fence string) string { return requestText(line, key, "X-Volcano-Fence: "+fence) }
	preflight := []string{"Origin: https://a.example", "Access-Control-Request-Method: PUT"}

	for name, c := range map[string]struct {
		request string
		status  int
		text    string
		asks    bool // whether the store is called
	}{
		"holder":                   {request: fenced("PUT /report/a", "report=12"), status: 200, asks: true},
		"stale token":              {request: fenced("PUT /report", "report=11"), status: 412, asks: true},
		"no fence":                 {request: requestText("PUT /report", key), status: 428, text: "X-Volcano-Fence: report="},
		"another lock":             {request: fenced("PUT /report", "other=12"), status: 428, text: "lock_required"},
		"a slot":                   {request: fenced("PUT /report", "report.slot-1=12"), status: 428, text: "a different lock, report.slot-1"},
		"a job's name":             {request: fenced("PUT /report", "nightly=12"), status: 428, text: "a different lock, nightly"},
		"malformed fence":          {request: fenced("PUT /report", "report"), status: 400},
		"no credential":            {request: requestText("PUT /report"), status: 401},
		"anon key":                 {request: requestText("PUT /web", bearerOf(t, auth.Anon)), status: 403},
		"key without locks.manage": {request: requestText("PUT /report", bearerOf(t, auth.ServiceRole, "read")), status: 403},
		"lock: none":               {request: requestText("GET /report"), status: 200},
		"name from the path":       {request: fenced("PUT /jobs/a%3A7/log?id=8", "job:a:7=12"), status: 200, asks: true},
		"another id":               {request: fenced("PUT /jobs/8", "job:7=12"), status: 428, text: "job:8"},
		"id encoded twice":         {request: fenced("PUT /jobs/%2537", "job:7=12"), status: 400},
		"id with an @":             {request: requestText("PUT /jobs/a@b", key), status: 400, text: "the value of {id} can't be part of a lock name"},
		"two fences":               {request: fenced("PUT /report", "report=12\r\nX-Volcano-Fence: other=12"), status: 400},
		"id too long":              {request: requestText("PUT /jobs/"+strings.Repeat("7", 125), key), status: 400},
		"refused preflight":        {request: requestText("OPTIONS /report", preflight...), status: 401},
		"forwarded preflight":      {request: requestText("OPTIONS /web", preflight...), status: 200},
	} {
		t.Run(name, func(t *testing.T) {
			upstream, heads := startRecorder(t)
			g := startGateway(t, upstream)
			g.setPolicy(lockedRoutes)
			g.store.decide = lease(12, time.Minute)

			if r := g.do(c.request); r.StatusCode != c.status || !strings.Contains(r.body, c.text) {
				t.Errorf("got %d %s, want %d with %q", r.StatusCode, r.body, c.status, c.text)
			}
			if got, want := len(heads) > 0, c.status == http.StatusOK; got != want {
				t.Errorf("request forwarded: got %t, want %t", got, want)
			}
			if got := len(g.store.commands) > 0; got != c.asks {
				t.Errorf("store called: got %t, want %t", got, c.asks)
			}
		})
	}
}

func TestRequiredLock_AddedWhileRequestsWaitForASlot(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)
	g.store.decide = lease(12, time.Minute)
	key := bearerOf(t, auth.ServiceRole)

	unfenced := g.queue(requestText("PUT /report", key))
	holder := g.queue(requestText("PUT /report", key, "X-Volcano-Fence: report=12"))
	g.setPolicy(lockedRoutes)
	g.free()

	unfenced.read(http.MethodPut).want(t, "a request without a fence", "428")
	holder.read(http.MethodPut).want(t, "the holder's request", "")
}

func TestRequiredLock_AddedBeforeTheBodyArrives(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents))
	client := g.connect()
	client.write(requestText("PUT /report", bearerOf(t, auth.ServiceRole), "Content-Length: 3", "Expect: 100-continue"))
	client.want("HTTP/1.1 100 Continue\r\n\r\n")

	g.setPolicy(lockedRoutes)
	client.write("abc")
	client.read(http.MethodPut).want(t, "a request without a fence", "428")
}

func TestRequiredLock_EndsOnlyStreamsThatDidNotNameIt(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents))
	g.store.decide = lease(12, time.Minute)
	key := bearerOf(t, auth.ServiceRole)
	g.openEvents("GET", key+"\r\nX-Volcano-Fence: feed=12")
	unfenced := g.openEvents("GET", key)

	g.setPolicy("routes: {/events: {lock: feed}}")
	if _, err := io.ReadAll(unfenced); err != nil {
		t.Fatalf("reading the stream without a fence: got %v, want a normal end", err)
	}
	g.wantSlots("only the holder's stream is open", map[string]int{"event_stream": 1})
}
