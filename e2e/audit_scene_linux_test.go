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

// office is a gateway with an API, and with clients that do everything that the audit log's promise covers. The API and
// the clients keep a tally of the requests that have had an effect.
type office struct {
	t         *testing.T
	random    *rand.Rand
	gateway   *harness.Gateway
	isGuarded bool // true if the gateway is embedded in an app, whose guarded handler calls the API
	logPath   string
	logStart  int64 // where the lines begin in the file at logPath

	http             *http.Client
	key, managersKey string
	endClients       func()
	refused          atomic.Int64 // number of responses with 503

	mu      sync.Mutex
	effects map[string]string // what each request has done, by its id
}

// What a request asks the office's API to do.
const (
	apiHangs   = "hang"   // never respond
	apiStreams = "stream" // send a body that never ends
	apiDawdles = "dawdle" // respond after a moment
)

// newOffice returns an office whose gateway isn't started yet. Its log is a file.
func newOffice(t *testing.T, seed uint64, isGuarded bool) *office {
	o := &office{
		t: t, random: rand.New(rand.NewPCG(seed, 1)), isGuarded: isGuarded, logPath: filepath.Join(t.TempDir(), "audit.jsonl"),
		http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, ExpectContinueTimeout: harness.MaxWait}}, effects: map[string]string{},
	}
	api := httptest.NewServer(o)
	t.Cleanup(api.Close)

	project := uuid.New()
	o.gateway = harness.New(t, harness.Settings{
		"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_AUDIT_LOG": o.logPath, "GATEWAY_AUDIT_FORWARDED": []string{"errors", "all"}[o.random.IntN(2)],
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_TIMEOUT": "10m", "GATEWAY_SHUTDOWN_TIMEOUT": "500ms",
		"GATEWAY_REGISTRY": "bolt://" + filepath.Join(t.TempDir(), "registry.db"), "GATEWAY_REGISTRY_MANAGERS": project.String(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1000000}\nroutes: {/: {auth: required}, /open: {auth: off}}"),
		guardedAPI:            api.URL,
	})

	o.key = o.gateway.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	o.managersKey = o.gateway.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "signup", Permissions: []string{"registry.manage"}})
	return o
}

// open starts the gateway and the clients, and waits until they have been at work for a while.
func (o *office) open() {
	if o.isGuarded {
		o.gateway.Run(asHost)
	} else {
		o.gateway.Run()
	}

	ctx, cancel := context.WithCancel(o.t.Context())
	var clients sync.WaitGroup
	o.endClients = func() { cancel(); clients.Wait() }
	o.t.Cleanup(o.endClients)

	url := o.gateway.URL
	for range 8 {
		w := worker{office: o, ctx: ctx, url: url, random: rand.New(rand.NewPCG(o.random.Uint64(), 1))}
		clients.Go(w.work)
	}

	// These requests are still in flight at the end. There are too few streams for a flood.
	inFlight := map[string]int{apiHangs: 10 + o.random.IntN(60), apiStreams: 2 + o.random.IntN(3)}
	before := o.count(apiHangs) + o.count(apiStreams)
	for do, count := range inFlight {
		for range count {
			clients.Go(func() { worker{office: o, ctx: ctx, url: url}.stayInFlight(do) })
		}
	}

	testkit.Eventually(o.t, "the slow requests are at the API", func() bool {
		return o.count(apiHangs)+o.count(apiStreams) == before+inFlight[apiHangs]+inFlight[apiStreams]
	})
	for _, effect := range []string{"an acquire", "a waiting acquire", "a force release", "a fenced request", "an upload", "a registry call"} {
		testkit.Eventually(o.t, effect+" has succeeded", func() bool { return o.count(effect) > 0 })
	}
	o.goOn()
}

// goOn waits until the clients have had a random number of further effects, or many refusals.
func (o *office) goOn() {
	effects := len(o.tally()) + 200 + o.random.IntN(200)
	refusals := o.refused.Load() + 50
	testkit.Eventually(o.t, "the clients have gone on", func() bool { return len(o.tally()) >= effects || o.refused.Load() >= refusals })
}

func (o *office) note(id, effect string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.effects[id] = effect
}

func (o *office) tally() map[string]string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return maps.Clone(o.effects)
}

func (o *office) count(effect string) (n int) {
	for _, had := range o.tally() {
		if had == effect {
			n++
		}
	}
	return n
}

// ServeHTTP is the API.
func (o *office) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	do := r.Header.Get("X-Do")
	o.note(r.Header.Get(harness.RequestIDHeader), do)

	switch do {
	case apiHangs:
		<-r.Context().Done()
	case apiStreams:
		for chunk := make([]byte, 64<<10); ; { // until the buffers on the way to the client are full
			if _, err := w.Write(chunk); err != nil {
				return
			}
		}
	case apiDawdles:
		time.Sleep(20 * time.Millisecond)
	}
}

// log returns all that the gateway has written to its audit log, also into rotated files.
func (o *office) log() string {
	if o.gateway.Settings["GATEWAY_AUDIT_LOG"] == "stdout" {
		return o.gateway.Stdout.String()
	}

	file, err := os.Open(o.logPath)
	if err != nil {
		o.t.Fatal(err)
	}
	defer file.Close() //nolint:errcheck // only read

	var all strings.Builder
	if _, err := io.Copy(&all, io.NewSectionReader(file, o.logStart, 1<<40)); err != nil {
		o.t.Fatal(err)
	}

	rotated, _ := filepath.Glob(o.logPath + "?*")
	for _, path := range rotated {
		all.WriteString("\n" + uncompressed(o.t, path))
	}
	return all.String()
}

// worker is a client of the office.
type worker struct {
	*office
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
			w.send("", harness.Get("/orders").With("X-Do", apiDawdles))
		default:
			w.send("", harness.Get("/orders").With("X-Do", "a plain request"))
		}
		time.Sleep(20 * time.Millisecond) // other long tests run meanwhile, and have deadlines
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

// send sends a request, and tallies its effect if it has one and succeeds. It returns the fencing token of a new lease.
func (w worker) send(effect string, r harness.Request) (fence string) {
	id := uuid.NewString()
	response, err := w.begin(r.With(harness.RequestIDHeader, id))
	if err != nil { // the gateway has ended
		return ""
	}
	defer response.Body.Close() //nolint:errcheck // read to its end
	_, _ = io.Copy(io.Discard, response.Body)

	switch {
	case response.StatusCode == http.StatusServiceUnavailable:
		w.refused.Add(1)
	case response.StatusCode < http.StatusMultipleChoices && effect != "":
		w.note(id, effect)
		fence, _ = strconv.Unquote(response.Header.Get("ETag"))
	}
	return fence
}

// stayInFlight sends a request that doesn't end, and reads nothing of its response's body.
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
