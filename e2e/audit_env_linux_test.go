package e2e

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// auditEnv is a gateway, an API, and clients that send every kind of request covered by the audit log's guarantee. The
// API and the clients keep a tally of the requests that had an effect.
type auditEnv struct {
	t         *testing.T
	random    *rand.Rand
	gateway   *harness.Gateway
	isGuarded bool // true if the gateway is embedded in an app, whose guarded handler calls the API
	logPath   string
	logStart  int64 // offset of the first line in the file at logPath

	http             *http.Client
	key, managersKey string
	endClients       func()
	refused          atomic.Int64 // number of 503 responses

	mu      sync.Mutex
	effects map[string]string // the effect of each request, by request ID
}

// Values of the X-Do header, which tells the API how to respond.
const (
	apiHangs   = "hang"   // never respond
	apiStreams = "stream" // send a body that never ends
	apiDelays  = "dawdle" // respond after a moment
)

// newAuditEnv returns an auditEnv whose gateway logs to a file. It doesn't start the gateway.
func newAuditEnv(t *testing.T, seed uint64, isGuarded bool) *auditEnv {
	e := &auditEnv{
		t: t, random: rand.New(rand.NewPCG(seed, 1)), isGuarded: isGuarded, logPath: filepath.Join(t.TempDir(), "audit.jsonl"),
		http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, ExpectContinueTimeout: harness.MaxWait}}, effects: map[string]string{},
	}
	api := httptest.NewServer(e)
	t.Cleanup(api.Close)

	project := uuid.New()
	e.gateway = harness.New(t, harness.Settings{
		"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_AUDIT_LOG": e.logPath, "GATEWAY_AUDIT_FORWARDED": []string{"errors", "all"}[e.random.IntN(2)],
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_TIMEOUT": "10m", "GATEWAY_SHUTDOWN_TIMEOUT": "500ms",
		"GATEWAY_REGISTRY": "bolt://" + filepath.Join(t.TempDir(), "registry.db"), "GATEWAY_REGISTRY_MANAGERS": project.String(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1000000}\nroutes: {/: {auth: required}, /open: {auth: off}}"),
		guardedAPI:            api.URL,
	})

	e.key = e.gateway.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	e.managersKey = e.gateway.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "signup", Permissions: []string{"registry.manage"}})
	return e
}

// open starts the gateway and the clients, and waits until they have been running for a while.
func (e *auditEnv) open() {
	if e.isGuarded {
		e.gateway.Run(asHost)
	} else {
		e.gateway.Run()
	}

	ctx, cancel := context.WithCancel(e.t.Context())
	var clients sync.WaitGroup
	e.endClients = func() { cancel(); clients.Wait() }
	e.t.Cleanup(e.endClients)

	url := e.gateway.URL
	for range 8 {
		w := worker{auditEnv: e, ctx: ctx, url: url, random: rand.New(rand.NewPCG(e.random.Uint64(), 1))}
		clients.Go(w.work)
	}

	// These requests stay in flight until the end. There are too few streams to count as a flood.
	inFlight := map[string]int{apiHangs: 10 + e.random.IntN(60), apiStreams: 2 + e.random.IntN(3)}
	before := e.count(apiHangs) + e.count(apiStreams)
	for do, count := range inFlight {
		for range count {
			clients.Go(func() { worker{auditEnv: e, ctx: ctx, url: url}.stayInFlight(do) })
		}
	}

	testkit.Eventually(e.t, "the slow requests have reached the API", func() bool {
		return e.count(apiHangs)+e.count(apiStreams) == before+inFlight[apiHangs]+inFlight[apiStreams]
	})
	for _, effect := range []string{"an acquire", "a waiting acquire", "a force release", "a fenced request", "an upload", "a registry call"} {
		testkit.Eventually(e.t, effect+" has succeeded", func() bool { return e.count(effect) > 0 })
	}
	e.runMoreRequests()
}

// runMoreRequests waits until a random number of additional requests have had an effect, or many have been refused.
func (e *auditEnv) runMoreRequests() {
	effects := len(e.tally()) + 200 + e.random.IntN(200)
	refusals := e.refused.Load() + 50
	testkit.Eventually(e.t, "the clients have sent more requests", func() bool { return len(e.tally()) >= effects || e.refused.Load() >= refusals })
}

func (e *auditEnv) record(id, effect string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.effects[id] = effect
}

func (e *auditEnv) tally() map[string]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return maps.Clone(e.effects)
}

func (e *auditEnv) count(effect string) (n int) {
	for _, had := range e.tally() {
		if had == effect {
			n++
		}
	}
	return n
}

// ServeHTTP implements the upstream API.
func (e *auditEnv) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	do := r.Header.Get("X-Do")
	e.record(r.Header.Get(harness.RequestIDHeader), do)

	switch do {
	case apiHangs:
		<-r.Context().Done()
	case apiStreams:
		for chunk := make([]byte, 64<<10); ; { // blocks once the buffers between here and the client are full
			if _, err := w.Write(chunk); err != nil {
				return
			}
		}
	case apiDelays:
		time.Sleep(20 * time.Millisecond)
	}
}

// log returns everything that the gateway has written to its audit log, including rotated files.
func (e *auditEnv) log() string {
	if e.gateway.Settings["GATEWAY_AUDIT_LOG"] == "stdout" {
		return e.gateway.Stdout.String()
	}

	file, err := os.Open(e.logPath)
	if err != nil {
		e.t.Fatal(err)
	}
	defer file.Close() //nolint:errcheck // only read

	var all strings.Builder
	if _, err := io.Copy(&all, io.NewSectionReader(file, e.logStart, 1<<40)); err != nil {
		e.t.Fatal(err)
	}

	rotated, _ := filepath.Glob(e.logPath + "?*")
	for _, path := range rotated {
		all.WriteString("\n" + uncompressed(e.t, path))
	}
	return all.String()
}

// worker is one of an auditEnv's clients.
type worker struct {
	*auditEnv
	ctx    context.Context
	url    string
	random *rand.Rand
}

func (w worker) work() {
	for w.ctx.Err() == nil {
		switch w.random.IntN(8) {
		case 0:
			w.useLock("a waiting acquire", harness.Acquire("shared", uuid.New(), 5).With("Prefer", "wait=1"))
		case 1:
			w.useLock("an acquire", harness.Acquire(uuid.NewString(), uuid.New(), 60))
		case 2:
			signUp := fixture.PutProject(uuid.New(), fmt.Sprint("customer-", w.random.Int64()))
			w.send("a registry call", signUp.With(harness.AuthorizationHeader, "Bearer "+w.managersKey))
		case 3:
			upload := harness.Request{Method: http.MethodPost, Path: "/orders", Body: strings.Repeat("x", 1<<w.random.IntN(16))}
			w.send("", upload.With("Expect", "100-continue").With("X-Do", "an upload"))
		case 4:
			w.send("", harness.Get("/orders").With("X-Do", apiDelays))
		default:
			w.send("", harness.Get("/orders").With("X-Do", "a plain request"))
		}
		time.Sleep(20 * time.Millisecond) // leave CPU time for concurrent long tests, which have deadlines
	}
}

// useLock acquires a lock, sends a fenced request, and then releases the lock in one of two ways.
func (w worker) useLock(effect string, take harness.Request) {
	fence := w.send(effect, take)
	if fence == "" {
		return
	}

	key := strings.Split(take.Path, "/")[2]
	w.send("", harness.Get("/open").With("X-Volcano-Fence", key+"="+fence).With("X-Do", "a fenced request"))
	if w.random.IntN(2) == 0 {
		w.send("a force release", harness.ForceRelease(key))
	} else {
		w.send("", harness.Request{Method: http.MethodDelete, Path: take.Path, Header: take.Header})
	}
}

// send sends a request. If effect is set and the request succeeds, send records the effect and returns the fencing
// token of the new lease, if any.
func (w worker) send(effect string, r harness.Request) (fence string) {
	id := uuid.NewString()
	response, err := w.begin(r.With(harness.RequestIDHeader, id))
	if err != nil { // the gateway has exited
		return ""
	}
	defer response.Body.Close() //nolint:errcheck // read to its end
	_, _ = io.Copy(io.Discard, response.Body)

	switch {
	case response.StatusCode == http.StatusServiceUnavailable:
		w.refused.Add(1)
	case response.StatusCode < http.StatusMultipleChoices && effect != "":
		w.record(id, effect)
		fence, _ = strconv.Unquote(response.Header.Get("ETag"))
	}
	return fence
}

// stayInFlight sends a request that never completes, and doesn't read the response body.
func (w worker) stayInFlight(do string) {
	if response, err := w.begin(harness.Get("/orders").With("X-Do", do).With(harness.RequestIDHeader, uuid.NewString())); err == nil {
		<-w.ctx.Done()
		_ = response.Body.Close()
	}
}

func (w worker) begin(r harness.Request) (*http.Response, error) {
	out, err := http.NewRequestWithContext(w.ctx, r.Method, w.url+r.Path, strings.NewReader(r.Body))
	if err != nil {
		return nil, fmt.Errorf("invalid request: %w", err)
	}

	out.Header.Set(harness.AuthorizationHeader, "Bearer "+w.key)
	maps.Copy(out.Header, r.Header)
	return w.http.Do(out)
}
