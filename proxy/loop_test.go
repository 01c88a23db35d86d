package proxy_test

import (
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/middleware"
)

func TestLoop_EndsWith502(t *testing.T) {
	t.Parallel()
	listener := listen(t)
	g := startGatewayOn(t, listener, "http://"+listener.Addr().String())
	for name, request := range map[string]string{
		"GET":       "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
		"upload":    "POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n",
		"WebSocket": webSocketRequest,
	} {
		response := g.do(request)
		problem := response.problem()
		if response.StatusCode != http.StatusBadGateway || problem.Code != middleware.CodeUpstream || !strings.Contains(problem.Text, "forwarding loop") {
			t.Errorf("%s: got status %d and body %s, want a 502 that names the loop", name, response.StatusCode, response.body)
		}
	}
}

func TestLoop_LetsAnAPICallBackNineTimes(t *testing.T) {
	t.Parallel()
	listener := listen(t)
	var calls atomic.Int64
	api := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		left, _ := strconv.Atoi(r.URL.Path[1:])
		if left == 0 {
			return
		}

		callback, _ := http.NewRequestWithContext(r.Context(), http.MethodGet, "http://"+listener.Addr().String()+"/"+strconv.Itoa(left-1), nil)
		for name, values := range r.Header {
			callback.Header.Set(name, strings.Join(values, ", ")) // as Node does
		}
		response, err := http.DefaultClient.Do(callback)
		if err != nil {
			t.Error(err)
			return
		}
		defer response.Body.Close() //nolint:errcheck // only read
		w.WriteHeader(response.StatusCode)
		_, _ = io.Copy(w, response.Body)
	})

	g := startGatewayOn(t, listener, api)
	for target, want := range map[string]int{"/9": http.StatusOK, "/99": http.StatusBadRequest} {
		calls.Store(0)
		if response := g.get(target); response.StatusCode != want || calls.Load() != 10 {
			t.Errorf("GET %s: got status %d after %d calls, want %d after 10", target, response.StatusCode, calls.Load(), want)
		}
	}
}

// A 5xx would raise the route's alarm and the Prometheus alerts.
func TestLoop_ForgedMarksCauseNo5xx(t *testing.T) {
	t.Parallel()
	api, heads := startRecorder(t)
	inner := startGateway(t, api)
	outer := startGateway(t, "http://"+inner.addr)

	outer.get("/", "CDN-Loop: cloudflare")
	_, headers := parseHead(receive(t, heads, "the request"))
	marks := headers["x-volcano-via"]
	if len(marks) != 2 || marks[0] == marks[1] || !slices.Equal(headers["cdn-loop"], []string{"cloudflare"}) {
		t.Fatalf("the API got the marks %q and CDN-Loop %q, want a different mark from each gateway and CDN-Loop unchanged", marks, headers["cdn-loop"])
	}

	for mark, want := range map[string]int{marks[0]: http.StatusBadRequest, marks[1]: http.StatusBadRequest, "guessed": http.StatusOK} {
		if response := outer.get("/", "X-Volcano-Via:", "X-Volcano-Via: "+strings.Repeat(mark+",", 10)); response.StatusCode != want {
			t.Errorf("ten times the mark %s: got status %d and body %s, want %d", mark, response.StatusCode, response.body, want)
		}
	}
}
