package e2e

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// Go's client and curl tolerate a stream reset or an early GOAWAY, so these tests use Node. Node's fetch supports
// HTTP/2 only from Node 26.
var nodeClients = []string{"http2", "fetch"}

// postWithNode starts testdata/http2/post.mjs with the given arguments. finish closes its stdin and returns the number
// of requests with each outcome.
func postWithNode(t *testing.T, args ...string) (finish func() map[string]int) {
	var stdout, stderr harness.Output
	node := exec.CommandContext(t.Context(), testkit.Program(t, "node"), append([]string{"testdata/http2/post.mjs"}, args...)...) //nolint:gosec // our own arguments
	node.Env = []string{"NODE_TLS_REJECT_UNAUTHORIZED=0"}
	node.Stdout, node.Stderr = &stdout, &stderr
	input, err := node.StdinPipe()
	if err = errors.Join(err, node.Start()); err != nil {
		t.Fatal(err)
	}

	return func() (outcomes map[string]int) {
		defer time.AfterFunc(harness.MaxWait, func() { _ = node.Process.Kill() }).Stop() // Node 20 can wait forever for a stream that was reset
		_ = input.Close()                                                                // Wait reports any failure
		if err := errors.Join(node.Wait(), json.Unmarshal([]byte(stdout.String()), &outcomes)); err != nil {
			t.Errorf("Node with %s: %v\n%s", args[0], err, &stderr)
		}
		return outcomes
	}
}

func TestHTTP2_NodeReceivesResponseToRefusedUpload(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTooManyRequests) // without reading the request body or sending a response body
	}))
	t.Cleanup(api.Close)
	g := fixture.StartHTTP2WithTLS(t, harness.Settings{
		"GATEWAY_UPSTREAM":    api.URL,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: required}, /small: {auth: required, max_body: 1KB}}"),
	})
	key := g.Client(t, uuid.New()).Credential

	for _, client := range nodeClients {
		for status, c := range map[string]struct{ path, key, bytes string }{
			"401": {"/", "wrong", "2000000"}, "413": {"/small", key, "200000"}, "429": {"/", key, "2000000"},
		} {
			got := postWithNode(t, client, g.URL+c.path, c.key, c.bytes, "2")()
			if want := map[string]int{status: 8}; !maps.Equal(got, want) {
				t.Errorf("uploads of %s bytes with Node's %s had the outcomes %v, want %v", c.bytes, client, got, want)
			}
		}
	}
}

func TestHTTP2_RollingRestartDropsNoRequestsFromNode(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newTCPEdge(t)
	for _, g := range e.gateways {
		g.Settings["GATEWAY_HTTP2"] = "true"
		g.Run()
	}
	e.startBalancer(harness.WriteFile(t, "haproxy.cfg", e.config))

	worker := reconnectFrom(e.front.Client(t, e.project), "127.0.3.1")
	stopWorker := holdAndCall(t, worker)
	finishes := map[string]func() map[string]int{}
	for _, client := range nodeClients {
		finishes[client] = postWithNode(t, client, e.front.URL+"/", worker.Credential, "100")
	}

	e.restartWith(nil)
	stopWorker()
	for client, finish := range finishes {
		got := finish()
		if len(got) != 1 || got["200"] == 0 {
			t.Errorf("during the restarts, POSTs with Node's %s had the outcomes %v, want only 200", client, got)
		}
		t.Logf("Node's %s: %v", client, got)
	}
}
