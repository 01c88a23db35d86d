package run

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/subprocess"
	"github.com/project-locks/gateway/internal/protocol/slots"
)

// scenario is a conformance scenario, as described in clients/conformance/README.md. Request headers aren't checked
// here because the Go client sends them, and its own conformance driver checks them.
type scenario struct {
	Name, Result          string
	TTL, Once, Cancel     float64
	Every, Overdue        float64
	Slots, Slot, Position int
	OffSchedule           bool `json:"off_schedule"`
	Overrun               bool
	NewKey                float64 `json:"new_key"`
	OnWait                bool    `json:"on_wait"`
	Wait                  *float64
	WorkTimeout           float64 `json:"work_timeout"`
	LocksHeld             string  `json:"locks_held"`
	WallClock             []any   `json:"wall_clock"`
	Work                  work
	Requests              []step
	Told, Returns         *window
	Warned                []window
	Gateways              int
	Changes, Tried        []int

	stderrTakes float64 // how long each write to stderr blocks, in seconds
	grace       float64 // --grace, in seconds
}

type work struct {
	Takes       float64
	Fails       bool
	IgnoresLoss bool `json:"ignores_loss"`
}

type step struct {
	Send, Get, Reason string
	To                int
	At                window
	After, Until      float64
}

type window [2]float64

type response struct {
	Status  int
	Headers map[string]string
	Body    json.RawMessage
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// results maps each scenario result to its exit code and to a message that is printed even with --quiet.
var results = map[string]struct {
	code int
	says string
}{
	"ok": {0, ""}, "done": {0, ""}, "work failed": {1, ""}, "held": {75, ""}, "canceled": {143, ""},
	"running": {0, ""}, "unwatched": {0, "isn't watched"},
	"lost": {123, "lock lost"}, "timed out": {124, "timed out after"},
	"error": {125, "nightly-report: "}, "nested": {125, "wait for itself"},
	"interrupted": {143, "doesn't count as done"}, "not recorded": {0, "couldn't be recorded"},
}

// lateSignal isn't in the shared suite because it applies only to commands, which can get a signal before gateway run does.
var lateSignal = scenario{
	Name: "once: leaves no mark if the signal comes just after the command has ended",
	Once: 12, Work: work{Takes: 1}, Cancel: 1.05, Result: "interrupted",
	Requests: []step{{Send: "acquire", Get: "granted"}, {Send: "read mark", Get: "free"}, {Send: "release", At: window{1, 2}, Get: "released"}},
}

// signalAfterSuccess checks that a scheduler isn't told to repeat a job that is done. The signal arrives while the
// gateway is recording the success.
var signalAfterSuccess = scenario{
	Name: "job: exits with 0 if the signal comes too late to keep the success from being recorded",
	Once: 12, Work: work{Takes: 1}, Cancel: 1.5, Result: "ok",
	Requests: []step{{Send: "acquire", Get: "granted, no mark"}, {Send: "report success", At: window{1, 1}, After: 1, Get: "recorded"}},
}

// signalAfterMark is like signalAfterSuccess, but the signal arrives during the release that follows the mark.
var signalAfterMark = scenario{
	Name: "once: exits with 0 if the signal comes after the mark was written",
	Once: 12, Work: work{Takes: 1}, Cancel: 1.5, Result: "ok",
	Requests: []step{
		{Send: "acquire", Get: "granted"},
		{Send: "read mark", Get: "free"},
		{Send: "write mark", At: window{1, 1}, Get: "granted"},
		{Send: "release", At: window{1, 1}, After: 1, Get: "released"},
	},
}

// blockedStderr simulates a stderr that blocks, like a pipe to a pager or a terminal after Ctrl-S.
var blockedStderr = scenario{
	Name: "stops the command in time although stderr blocks", stderrTakes: 10,
	TTL: 300, WorkTimeout: 2, Work: work{Takes: 60}, Told: &window{2, 2.3}, Result: "timed out",
	Requests: []step{{Send: "acquire", Get: "granted"}, {Send: "release", At: window{2, 13}, Get: "released"}},
}

// failoverWithLongestGrace checks the guarantee for a list of gateways where it leaves the least time.
var failoverWithLongestGrace = scenario{
	Name: "keeps its command running if the gateway freezes, even with the longest grace period", grace: 5,
	Gateways: 2, TTL: 15, Work: work{Takes: 11}, OnWait: true, Result: "ok", Changes: []int{2},
	Requests: []step{
		{Send: "acquire", To: 1, Get: "granted"},
		{Send: "renew", To: 1, At: window{4.5, 5.5}, Get: "no response"},
		{Send: "renew", To: 2, At: window{7.5, 8.5}, Get: "renewed"},
		{Send: "release", To: 2, At: window{11, 11}, Get: "released"},
	},
}

// slowAndFrozen checks that a frozen second gateway doesn't cost a lock that the slow first one alone would keep.
var slowAndFrozen = scenario{
	Name: "keeps its command running if one gateway is slow and the other is frozen, even with the longest grace period", grace: 5,
	Gateways: 2, TTL: 15, Work: work{Takes: 13}, Result: "ok",
	Requests: []step{
		{Send: "acquire", To: 1, Get: "granted"},
		{Send: "renew", To: 1, At: window{4.5, 5.5}, After: 3.5, Get: "renewed"},
		{Send: "renew", To: 2, At: window{7.5, 8.5}, Get: "no response"},
		{Send: "renew", To: 1, At: window{9, 11}, Get: "renewed"},
		{Send: "release", To: 1, At: window{13, 13}, Get: "released"},
	},
}

type suite struct {
	Responses map[string]response
	Scenarios []scenario
}

func readSuite(t *testing.T, name string) (s suite) {
	text, err := os.ReadFile("../../../../../../clients/conformance/" + name)
	if err := cmp.Or(err, json.Unmarshal(text, &s)); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestConformance(t *testing.T) {
	suite, several := readSuite(t, "scenarios.json"), readSuite(t, "gateways.json")
	maps.Copy(suite.Responses, several.Responses)
	own := []scenario{lateSignal, signalAfterSuccess, signalAfterMark, blockedStderr, failoverWithLongestGrace, slowAndFrozen}

	for _, s := range slices.Concat(suite.Scenarios, several.Scenarios, own) {
		if s.WallClock != nil || s.Work.IgnoresLoss {
			continue // only the client's own tests can move its clock, and a command can't ignore SIGKILL
		}
		t.Run(s.Name, func(t *testing.T) {
			t.Setenv("LOCKS_HELD", s.LocksHeld)
			synctest.Test(t, func(t *testing.T) {
				(&player{scenario: s, t: t, start: time.Now(), responses: suite.Responses, told: make(chan bool, 1)}).play()
			})
		})
	}
}

// player runs a scenario, acting as both the gateway and the command.
type player struct {
	scenario
	t         *testing.T
	start     time.Time
	responses map[string]response

	mu        sync.Mutex // guards repeating and Requests
	repeating *step

	stderr               bytes.Buffer // excludes the expected warnings about refused renewals
	told                 chan bool
	running, interrupted atomic.Bool
}

func (p *player) play() {
	ctx, interrupt := context.WithCancelCause(p.t.Context())
	defer interrupt(nil)
	if p.Cancel > 0 {
		time.AfterFunc(seconds(p.Cancel), func() {
			if p.interrupted.Store(p.IsRunning()); p.IsRunning() {
				p.Terminate()
			} else {
				interrupt(subprocess.Interrupted(syscall.SIGTERM))
			}
		})
	}
	r := lockedRun{Options: p.options(), stderr: p, holder: p, client: p.client()}
	r.client.HTTPClient.Transport = p
	code, want := r.run(ctx), results[p.Result]
	synctest.Wait()
	if len(p.Warned) > 0 {
		p.t.Errorf("missing warnings about refused renewals, want them at %v s", p.Warned)
	}
	if p.OffSchedule {
		want.says = "this machine is late"
	}
	if p.Overrun {
		want.says = "an earlier one was still going"
	}
	said, _, _ := strings.Cut(p.stderr.String(), "nightly-report: the lock couldn't be released")
	noisy := r.Quiet && want.says == "" && said != ""
	if code != want.code || !strings.Contains(said, want.says) || noisy {
		p.t.Errorf("gateway run: got exit code %d and stderr %q, want %+v", code, said, want)
	}
	if p.Position == 3 && !strings.Contains(said, ", 3rd in line, ") {
		p.t.Errorf("gateway run: got stderr %q, want it to report third place in the queue", said)
	}
	for _, number := range p.Changes {
		if want := "changed to the gateway " + gatewayHost(number); !r.Quiet && !strings.Contains(said, want) {
			p.t.Errorf("gateway run: got stderr %q, want it to contain %q", said, want)
		}
	}
	for _, number := range p.Tried {
		if !strings.Contains(said, gatewayHost(number)) {
			p.t.Errorf("gateway run: got stderr %q, want it to name %s", said, gatewayHost(number))
		}
	}
	if p.Returns != nil {
		p.checkTime("exit", p.Returns)
	}
	if len(p.Requests) > 0 {
		p.t.Errorf("expected requests were never sent: %v", p.Requests)
	}
}

// Write receives what gateway run prints to stderr.
func (p *player) Write(line []byte) (int, error) {
	time.Sleep(seconds(p.stderrTakes))
	if len(p.Warned) == 0 || !bytes.Contains(line, []byte("a renewal was refused")) {
		return p.stderr.Write(line)
	}

	p.checkTime("the warning", &p.Warned[0])
	p.Warned = p.Warned[1:]
	return len(line), nil
}

func gatewayHost(number int) string { return "gw" + strconv.Itoa(number) + ".example.com" }

func (p *player) client() *locks.Client {
	var url string
	for i := range max(1, p.Gateways) {
		url += "https://" + gatewayHost(i+1) + ","
	}
	if p.NewKey == 0 {
		return locks.New(url, "sk-key")
	}
	file := filepath.Join(p.t.TempDir(), "key")
	write := func(key string) {
		if err := os.WriteFile(file, []byte(key), 0o600); err != nil {
			p.t.Error(err)
		}
	}
	write("sk-key")
	time.AfterFunc(seconds(p.NewKey), func() { write("sk-new") })
	return locks.NewWithKeyFile(url, file)
}

func (s scenario) options() Options {
	o := Options{
		Name: "nightly-report", Command: []string{"report.sh"}, Quiet: !s.OnWait, BusyExit: 75,
		TTL: seconds(s.TTL), Wait: NoWaitGiven, Once: seconds(s.Once), Timeout: seconds(s.WorkTimeout),
		Every: seconds(s.Every), Overdue: seconds(s.Overdue), Slots: s.Slots, Grace: seconds(s.grace),
	}
	o.TTL = cmp.Or(o.TTL, o.DefaultTTL())
	if s.Wait != nil {
		o.Wait = seconds(*s.Wait)
	}
	return o
}

// checkTime fails the test unless the current time is within w. It allows for signalDelay and for the lease being
// checked only ten times per second.
func (p *player) checkTime(event string, w *window) {
	if at := time.Since(p.start); w == nil || at < seconds(w[0]) || at > seconds(w[1])+signalDelay {
		p.t.Errorf("%s after %v, want %v s", event, at, w)
	}
}

func (p *player) Start(_ context.Context, _, environ []string) (<-chan int, error) {
	key := slots.Key("nightly-report", p.Slot)
	hasSlot := slices.Contains(environ, "LOCK_SLOT="+strconv.Itoa(p.Slot))
	if !slices.Contains(environ, "LOCK_KEY="+key) || hasSlot != (p.Slots > 0) {
		p.t.Errorf("starting the command: got environment %q, want LOCK_KEY=%s, and LOCK_SLOT only if there are slots", environ, key)
	}
	if p.Work.Takes == 0 {
		p.t.Error("the command was started, but this scenario must not start it")
	}
	p.running.Store(true)
	exited := make(chan int, 1)
	go func() {
		select {
		case <-time.After(seconds(p.Work.Takes)):
		case <-p.told:
			p.checkTime("SIGTERM", p.Told)
		}
		p.running.Store(false)
		if p.Work.Fails {
			exited <- 1
		} else {
			exited <- 0
		}
	}()
	return exited, nil
}

func (p *player) Terminate()           { p.told <- true }
func (p *player) Kill()                { p.t.Error("the command was killed") }
func (p *player) IsRunning() bool      { return p.running.Load() }
func (p *player) Leftover() string     { return "" }
func (p *player) FatalSignal() string  { return "" }
func (p *player) WasInterrupted() bool { return p.interrupted.Load() }

var operations = map[string]string{
	"POST /lease": "acquire", "PATCH /lease": "renew", "DELETE /lease": "release", "GET ": "read",
	"GET .done": "read mark", "DELETE .done": "free mark", "POST .done/lease": "write mark",
	"PATCH .slot-2/lease": "renew slot 2", "DELETE .slot-2/lease": "release slot 2", "GET .slot-1": "read slot 1",
	"DELETE .slot-1/lease": "release slot 1",
}

var failures = map[string]error{
	"broken connection":     io.EOF,
	"refused connection":    &net.OpError{Op: "dial", Err: syscall.EACCES}, // from a firewall; must not be mistaken for a non-executable command
	"unknown host":          &net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}},
	"untrusted certificate": &tls.CertificateVerificationError{},
}

func (p *player) RoundTrip(r *http.Request) (*http.Response, error) {
	operation := operations[r.Method+" "+strings.TrimPrefix(r.URL.Path, "/locks/nightly-report")]
	if strings.HasPrefix(r.Header.Get("X-Volcano-Job"), "succeeded") {
		operation = "report success"
	}
	s := p.next(operation)
	if s.To > 0 && r.URL.Host != gatewayHost(s.To) {
		p.t.Errorf("%s went to %s, want %s", operation, r.URL.Host, gatewayHost(s.To))
	}
	if reason := r.Header.Get("X-Volcano-Job-Reason"); s.Reason != "" && reason != s.Reason {
		p.t.Errorf("%s has the reason %q, want %q", operation, reason, s.Reason)
	}
	if err := failures[s.Get]; err != nil {
		time.Sleep(seconds(s.After))
		return nil, err
	}
	if s.Get == "no response" {
		s.After = 3600
	}
	select {
	case <-time.After(seconds(s.After)):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	scripted, w := p.responses[s.Get], httptest.NewRecorder()
	for name, value := range scripted.Headers {
		w.Header().Set(name, value)
	}
	w.Code, w.Body = scripted.Status, bytes.NewBuffer(scripted.Body)
	return w.Result(), nil
}

func (p *player) next(operation string) step {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s := p.repeating; s != nil && s.Send == operation && time.Since(p.start) < seconds(s.Until) {
		return *s
	}
	if len(p.Requests) == 0 || p.Requests[0].Send != operation {
		p.t.Errorf("unexpected request after %v: %s", time.Since(p.start), operation)
		return step{Get: "invalid"}
	}
	p.repeating, p.Requests = &p.Requests[0], p.Requests[1:]
	p.checkTime(operation, &p.repeating.At)
	return *p.repeating
}
