package e2e

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// This file holds the billing checker's scenarios in which the gateway shuts down while many streams are open.

const streamsOpenAtStop = 500

const stopPolicy = `
default: {credits_per_day: 10000000} # small enough for Redis to count it
routes:
  /chat: {auth: required, cost: 700, cost_field: in + 5*out}
  /download: {auth: required, cost: 700}
`

// cutOffStream is the partial response that the API has sent when the gateway stops, and its cost according to the
// manual.
type cutOffStream struct {
	path, sent  string
	credits     int64
	isEstimated bool
}

var cutOffStreams = []cutOffStream{
	{"/chat", `{"text":"no number yet"}`, 700, true},
	{"/chat", `{"in":30,"out":1}`, 700, true},
	{"/chat", `{"in":3000,"out":1}`, 3005, true},
	{"/chat", `{"in":30,"out":1} {"in":30,"out":2}`, 40, false},
	{"/download", "the first bytes", 700, false},
}

func checkBillsAfterStop(t *testing.T) { checkBillsAfterStopWith(t, harness.Settings{}, func() {}) }

func checkBillsAfterStopWithFrozenRateLimitStore(t *testing.T) {
	redis := harness.StartRedis(t)
	checkBillsAfterStopWith(t, harness.Settings{"GATEWAY_RATE_LIMIT_STORE": redis.URL()}, func() { redis.Signal(t, syscall.SIGSTOP) })
}

// checkBillsAfterStopWith checks that every stream is billed and gets an end event, and that usage includes them all
// with no gap.
func checkBillsAfterStopWith(t *testing.T, s harness.Settings, beforeStop func()) {
	api := httptest.NewServer(http.HandlerFunc(serveCutOffStream))
	t.Cleanup(api.Close)

	s["GATEWAY_UPSTREAM"] = api.URL
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", stopPolicy)
	s["GATEWAY_AUDIT_FORWARDED"] = "all"
	s["GATEWAY_SHUTDOWN_TIMEOUT"] = "100ms"
	g := harness.Start(t, s)

	project := uuid.New()
	c := g.Client(t, project)
	open := map[string]cutOffStream{} // by request id
	var tally int64
	for i := range streamsOpenAtStop {
		kind := i % len(cutOffStreams)
		open[beginCutOffStream(t, c, kind)] = cutOffStreams[kind]
		tally += cutOffStreams[kind].credits
	}

	beforeStop()
	g.Stop()
	checkCutOffEvents(t, g.Stdout.Lines(), open)

	delete(g.Settings, "GATEWAY_RATE_LIMIT_STORE")
	g.Run()
	if bill, warnings := fixture.CreditsBilled(t, g); bill[project] != tally || len(warnings) > 0 {
		t.Errorf("after the stop, the bill is %d with the warnings %q, want %d without any", bill[project], warnings, tally)
	}
}

func serveCutOffStream(w http.ResponseWriter, r *http.Request) {
	kind, _ := strconv.Atoi(r.Header.Get("Kind"))
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprint(w, cutOffStreams[kind].sent)
	_ = http.NewResponseController(w).Flush() // if this fails, the client reports it
	<-r.Context().Done()
}

// beginCutOffStream opens a stream, waits until the client has received everything the API sends, and returns the
// request ID.
func beginCutOffStream(t *testing.T, c *harness.Client, kind int) string {
	stream := cutOffStreams[kind]
	out, err := c.HTTPRequest(harness.Request{Method: http.MethodPost, Path: stream.path}.With("Kind", strconv.Itoa(kind)))
	if err != nil {
		t.Fatal(err)
	}
	in, err := c.HTTP.Transport.RoundTrip(out) // without the client's timeout
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = in.Body.Close() })

	if _, err := io.CopyN(io.Discard, in.Body, int64(len(stream.sent))); err != nil || in.StatusCode != http.StatusOK {
		t.Fatalf("opening a stream: got status %d and error %v, want 200", in.StatusCode, err)
	}
	return in.Header.Get(harness.RequestIDHeader)
}

func checkCutOffEvents(t *testing.T, lines []string, open map[string]cutOffStream) {
	type summary struct {
		credits     int64
		isEstimated bool
		endedBy     string
	}

	logged := map[string]summary{}
	for _, line := range lines {
		if e, err := audit.ParseEntry([]byte(line)); err == nil {
			s := logged[e.RequestID]
			logged[e.RequestID] = summary{s.credits + e.Credits, s.isEstimated || e.CostEstimated, s.endedBy + e.EndedBy}
		}
	}

	for id, stream := range open {
		if want := (summary{stream.credits, stream.isEstimated, "shutdown"}); logged[id] != want {
			t.Fatalf("the audit lines of the stream %s add up to %+v, want %+v", stream.sent, logged[id], want)
		}
	}
}
