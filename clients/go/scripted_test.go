package locks

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// window is the earliest and the latest time of an event, in seconds.
type window [2]float64

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// step is a request that a scenario expects, and the response to it.
type step struct {
	Send   string
	To     int
	At     window
	Again  bool
	Prefer string
	Reason string
	TTL    float64
	Until  float64
	Every  window
	After  float64
	Get    string
}

type response struct {
	Status  int
	Headers map[string]string
	Body    json.RawMessage
	Text    string
}

// scriptedGateway is a transport that checks requests against a scenario's steps and returns the scripted responses.
type scriptedGateway struct {
	t               testing.TB
	start           time.Time
	ttl, once       float64
	overdue, newKey float64
	slots, gateways int
	responses       map[string]response

	mu        sync.Mutex
	steps     []step
	repeating bool              // steps[0] repeats and has already matched a request
	requestID string            // ID of the last request
	responded time.Time         // when the last request ended
	tokens    map[string]string // lock tokens by path
	ended     time.Time         // when the work returned
	failed    bool              // the work failed or was told to stop
}

// key returns the API key that the simulated key file currently holds.
func (g *scriptedGateway) key() string {
	if g.newKey > 0 && time.Since(g.start) >= seconds(g.newKey) {
		return "sk-new"
	}
	return "sk-key"
}

func (g *scriptedGateway) recordWorkEnd(failed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ended = time.Now()
	g.failed = failed
}

// jobHeader returns the expected X-Volcano-Job header for an operation.
func (g *scriptedGateway) jobHeader(operation string) (text string) {
	run := fmt.Sprintf("started=2026-12-17T09:17:32.964Z; ago=%.3f", time.Since(g.ended).Seconds())
	switch {
	case g.once == 0:
		return ""
	case operation == "acquire":
		text = "start"
	case operation == "report success":
		text = fmt.Sprintf("succeeded; period=%.f; %s", math.Ceil(g.once), run)
	case operation == "release" && g.failed:
		text = "failed; " + run
	default:
		return ""
	}
	if g.overdue > 0 {
		text += fmt.Sprintf("; overdue=%.f", math.Ceil(g.overdue))
	}
	return text
}

// operations maps a request's method and its path after /locks/nightly-report to an operation name.
var operations = map[string]string{
	"POST /lease": "acquire", "PATCH /lease": "renew", "DELETE /lease": "release", "GET ": "read",
	"GET .done": "read mark", "DELETE .done": "free mark", "POST .done/lease": "write mark",
	"PATCH .slot-2/lease": "renew slot 2", "DELETE .slot-2/lease": "release slot 2", "GET .slot-1": "read slot 1",
	"DELETE .slot-1/lease": "release slot 1",
}

func (g *scriptedGateway) RoundTrip(r *http.Request) (*http.Response, error) {
	s := g.next(r)
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.responded = time.Now()
	}()
	delay := seconds(s.After)
	switch s.Get {
	case "broken connection":
		return nil, errors.New("connection reset by peer")
	case "refused connection":
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	case "unknown host":
		return nil, &net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}}
	case "untrusted certificate":
		sleep(r.Context(), delay)
		return nil, &tls.CertificateVerificationError{}
	case "no response":
		delay = time.Hour
	}
	if !sleep(r.Context(), delay) {
		return nil, r.Context().Err()
	}
	return g.responses[s.Get].http(), nil
}

func (r response) http() *http.Response {
	header := http.Header{}
	for name, value := range r.Headers {
		header.Set(name, value)
	}
	return &http.Response{StatusCode: r.Status, Header: header, Body: io.NopCloser(strings.NewReader(string(r.Body) + r.Text))}
}

// next checks a request and returns its step.
func (g *scriptedGateway) next(r *http.Request) step {
	g.mu.Lock()
	defer g.mu.Unlock()
	operation := operations[r.Method+" "+strings.TrimPrefix(r.URL.Path, "/locks/nightly-report")]
	if strings.HasPrefix(r.Header.Get("X-Volcano-Job"), "succeeded") {
		operation = "report success"
	}
	if g.repeating && (g.steps[0].Send != operation || time.Since(g.start) >= seconds(g.steps[0].Until)) {
		g.steps, g.repeating = g.steps[1:], false
	}
	if len(g.steps) == 0 || g.steps[0].Send != operation {
		g.t.Errorf("unexpected request after %v: %s", time.Since(g.start), operation)
		return step{Get: "broken connection"}
	}
	s := g.steps[0]
	if g.repeating {
		g.checkRepeat(s)
	} else {
		g.checkTime(operation, s.At)
	}
	if r.Header.Get("Authorization") != "Bearer "+g.key() || operation == "free mark" && r.Header.Get("If-Match") != `"7"` {
		g.t.Errorf("%s has the wrong Authorization or If-Match header: %v", operation, r.Header)
	}
	if g.gateways > 0 && r.URL.Host != gatewayHost(s.To) {
		g.t.Errorf("%s went to %s, want %s", operation, r.URL.Host, gatewayHost(s.To))
	}
	g.checkStandardHeaders(r, operation)
	if strings.HasSuffix(r.URL.Path, "/lease") {
		g.checkHeaders(r, s)
	}
	if g.repeating = s.Until > 0; !g.repeating {
		g.steps = g.steps[1:]
	}
	return s
}

func (g *scriptedGateway) checkTime(event string, w window) {
	g.t.Helper()
	if at := time.Since(g.start); at < seconds(w[0]) || at > seconds(w[1]) {
		g.t.Errorf("%s after %v, want %v s", event, at, w)
	}
}

func (g *scriptedGateway) checkRepeat(s step) {
	every := s.Every
	if every == (window{}) {
		every = window{0.1, 1}
	}
	if pause := time.Since(g.responded); pause < seconds(every[0]) || pause > seconds(every[1]) {
		g.t.Errorf("%s was repeated after %v, want %v s", s.Send, pause, every)
	}
}

func (g *scriptedGateway) checkStandardHeaders(r *http.Request, operation string) {
	wanted := map[string]string{"User-Agent": "project-locks-go", "Content-Type": "", "X-Volcano-Gateways": ""}
	if g.gateways > 0 {
		wanted["X-Volcano-Gateways"] = strconv.Itoa(g.gateways)
	}
	if r.ContentLength > 0 {
		wanted["Content-Type"] = "application/json"
	}

	for name, want := range wanted {
		if got := r.Header.Get(name); got != want {
			g.t.Errorf("%s has %s: %q, want %q", operation, name, got, want)
		}
	}
}

var uuidPattern = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)

func (g *scriptedGateway) checkHeaders(r *http.Request, s step) {
	id, token := r.Header.Get("X-Volcano-Request-Id"), r.Header.Get("X-Volcano-Lock-Token")
	if job, want := r.Header.Get("X-Volcano-Job"), g.jobHeader(s.Send); job != want {
		g.t.Errorf("%s has X-Volcano-Job: %q, want %q", s.Send, job, want)
	}
	if reason := r.Header.Get("X-Volcano-Job-Reason"); reason != s.Reason {
		g.t.Errorf("%s has the reason %q, want %q", s.Send, reason, s.Reason)
	}
	if again := id == g.requestID; again != (s.Again || g.repeating) || !uuidPattern.MatchString(id) {
		g.t.Errorf("%s: got request ID %s after %s, want a UUID that is reused only on retries", s.Send, id, g.requestID)
	}
	path := strings.NewReplacer(".slot-1", "", ".slot-2", "").Replace(r.URL.Path)
	if last := g.tokens[path]; last != "" && token != last || !uuidPattern.MatchString(token) {
		g.t.Errorf("%s: got lock token %s after %s, want the same UUID each time", s.Send, token, last)
	}
	if prefer := r.Header.Get("Prefer"); prefer != s.Prefer {
		g.t.Errorf("%s has Prefer: %q, want %q", s.Send, prefer, s.Prefer)
	}
	holder, ttl := r.Header.Get("X-Volcano-Lock-Holder"), cmp.Or(s.TTL, g.ttl)
	if s.Send == "acquire" && holder == "" || s.Send == "write mark" && holder != "cron-1 (started 2026-12-17T09:17:32.964Z)" {
		g.t.Errorf("%s has an unexpected holder: %q", s.Send, holder)
	}
	if s.Send == "report success" && holder != "cron-1" {
		g.t.Errorf("success report: got holder %q, want cron-1", holder)
	}
	if s.Send == "write mark" {
		ttl = g.once
	}
	body, _ := io.ReadAll(r.Body)
	want := fmt.Sprintf(`{"ttl_seconds":%.f}`, ttl)
	if s.Send == "acquire" && g.slots > 0 {
		want = fmt.Sprintf(`{"ttl_seconds":%.f,"slots":%d}`, ttl, g.slots)
	}
	if r.Method != http.MethodDelete && string(body) != want {
		g.t.Errorf("%s has the body %s, want %s", s.Send, body, want)
	}
	g.requestID, g.tokens[path] = id, token
}

// finish fails the test for each expected request that never arrived.
func (g *scriptedGateway) finish() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.repeating {
		g.steps = g.steps[1:]
	}
	for _, s := range g.steps {
		g.t.Errorf("missing request: %s at %v s", s.Send, s.At)
	}
}
