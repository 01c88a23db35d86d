package assembly_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

var streamsSeed = flag.Uint64("streams-seed", 1, "seed for the random streams in the end event checker")

const streamsPolicy = `
routes:
  /: {auth: required, cost: 3}
  /chat: {auth: required, cost: 100, cost_field: prompt + 2*tokens}
  /balance: {auth: required, cost: 0}
unlisted_projects: allow
projects:
  %s: {plan: pro, revoked_keys: [%s]}
plans:
  pro: {credits_per_day: %d}
`

const streamsCredits = 1_000_000_000

// The checker relies only on what the clients and the API saw: who acted first, the bytes, the times and the true cost.
func TestStreams_EndEventsEqualWhatClientsAndTheAPISaw(t *testing.T) {
	t.Parallel()
	t.Logf("-streams-seed=%d", *streamsSeed)
	scenarios := randomScenarios(rand.New(rand.NewPCG(*streamsSeed, 0)))
	c := startStreamChecker(t, scenarios)

	// Start all streams. Those ended by the client or the API finish first, and the gateway must end the rest.
	var begun sync.WaitGroup
	open := 0
	for _, s := range scenarios {
		begun.Add(1)
		go s.run(t, c.addr, c.keyOf(s), begun.Done)
		if s.outcome.isByGateway() {
			open++
		}
	}
	begun.Wait()
	c.awaitEnds(apiFinishes, apiBreaksOff, clientDisconnects, clientCloses)
	c.awaitMetric("gateway_open_streams", open)
	if row := fmt.Sprintf(`"open_streams":%d,`, open); !strings.Contains(c.adminGet("/gateways").Body.String(), row) {
		t.Errorf("/gateways has %s, want %s", c.adminGet("/gateways").Body, row)
	}

	c.writePolicy("leaked")
	c.Reload()
	c.awaitEnds(keyIsRevoked)
	c.checkTotals()

	c.stop()
	must(t, testkit.Receive(t, c.served, "the gateway to shut down"))
	must(t, c.Close())
	for _, s := range scenarios {
		<-s.over
		c.checkEvents(s)
	}
}

type streamChecker struct {
	proxyFixture
	scenarios []*streamScenario
	addr      string
	policy    string // path of the policy file
	leaked    string // the key that gets revoked
	stop      func()
	served    chan error
}

func startStreamChecker(t *testing.T, scenarios []*streamScenario) *streamChecker {
	testkit.AvoidMidnight(time.Minute)

	api := httptest.NewServer(scenarioAPI(scenarios))
	t.Cleanup(api.Close)

	c := &streamChecker{scenarios: scenarios, policy: writePolicy(t, ""), served: make(chan error, 1)}
	c.host = &host{t: t, project: uuid.New(), audit: &testkit.Log{}}
	c.key = c.mint("usual")
	c.leaked = c.mint("leaked")
	c.writePolicy("another")

	settings := loadSettings(t, map[string]string{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": c.policy, "GATEWAY_AUDIT_FORWARDED": "all",
		"GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_TIMEOUT": "300ms",
	})
	c.Gateway = open(t, gateway.Config{Store: newStore(t), Settings: settings, AuditLog: c.audit, Logger: slog.New(slog.DiscardHandler)})

	public, admin := listenTCP(t), listenTCP(t)
	c.addr = public.Addr().String()
	c.url = "http://" + c.addr

	ctx, stop := context.WithCancel(t.Context())
	c.stop = stop
	go func() { c.served <- c.Serve(ctx, public, admin) }()
	return c
}

func (c *streamChecker) mint(id string) string {
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: c.project, KeyID: id, IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(c.t, err)
	return key
}

func (c *streamChecker) keyOf(s *streamScenario) string {
	if s.outcome == keyIsRevoked {
		return c.leaked
	}
	return c.key
}

func (c *streamChecker) writePolicy(revoked string) {
	must(c.t, os.WriteFile(c.policy, fmt.Appendf(nil, streamsPolicy, c.project, revoked, streamsCredits), 0o600))
}

// awaitEnds waits until the streams with these outcomes have an end event.
func (c *streamChecker) awaitEnds(outcomes ...outcome) {
	for _, s := range c.scenarios {
		for _, o := range outcomes {
			if s.outcome == o {
				testkit.Eventually(c.t, s.String()+" has an end event", func() bool { return c.audit.Count(s.id, "ended_by") > 0 })
			}
		}
	}
}

func (c *streamChecker) eventsOf(s *streamScenario) (events []*audit.Entry) {
	for line := range strings.Lines(c.audit.String()) {
		if strings.Contains(line, s.id) {
			e, err := audit.ParseEntry([]byte(line))
			must(c.t, err)
			events = append(events, e)
		}
	}
	return events
}

// awaitMetric waits until the series with the given prefix add up to want.
func (c *streamChecker) awaitMetric(start string, want int) {
	c.t.Helper()
	series := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(start) + `\S* (\S+)$`)
	read := func() (sum int) {
		for _, match := range series.FindAllStringSubmatch(c.adminGet("/metrics").Body.String(), -1) {
			value, _ := strconv.ParseFloat(match[1], 64)
			sum += int(value)
		}
		return sum
	}

	if got := testkit.Await(want, read); got != want {
		c.t.Errorf("%s adds up to %d, want %d", start, got, want)
	}
}

// checkTotals checks the metrics and the project's credits. Only the streams that shutdown will end are still open.
func (c *streamChecker) checkTotals() {
	ended := map[string]int{}
	var open, sent, taken, estimates int
	for _, s := range c.scenarios {
		if s.outcome == gatewayStops {
			open++
			taken += s.reserved()
			continue
		}

		ended[s.outcome.endedBy()]++
		taken += s.cost()
		if s.isEstimated() {
			estimates++
		}
		for _, e := range c.eventsOf(s) {
			sent += int(e.BytesSent)
		}
	}

	for by, count := range ended {
		c.awaitMetric(fmt.Sprintf(`gateway_route_streams_total{ended_by=%q`, by), count)
	}
	c.awaitMetric("gateway_route_stream_duration_seconds_count", len(c.scenarios)-open)
	c.awaitMetric("gateway_route_stream_sent_bytes_total", sent)
	c.awaitMetric("gateway_open_streams", open)
	c.awaitMetric("gateway_route_estimated_costs_total", estimates)

	// API failures cause a warning, but revocations don't.
	warned := c.adminGet("/gateways").Body.String()
	if !strings.Contains(warned, "on /chat (broken_off)") || strings.Contains(warned, "(revocation)") {
		c.t.Errorf("/gateways has %s, want a warning only about the streams that the API broke off", warned)
	}

	if got := streamsCredits - c.creditsLeft(); got != taken {
		c.t.Errorf("the project has used or reserved %d credits, want %d", got, taken)
	}
}

// checkEvents checks one stream's audit events against what its client and the API saw.
func (c *streamChecker) checkEvents(s *streamScenario) {
	events := c.eventsOf(s)
	if len(events) != 2 {
		c.t.Errorf("%s has %d events, want a request event and an end event", s, len(events))
		return
	}
	request, end := events[0], events[1]
	check := func(holds bool, format string, args ...any) {
		if !holds {
			c.t.Errorf("%s: want %s, but its events are\n%s%s", s, fmt.Sprintf(format, args...), request.Line, end.Line)
		}
	}

	check(request.Operation == audit.Forward && request.Code == "" && request.EndedBy == "", "a request event without ended_by")
	check(end.EndedBy == s.outcome.endedBy(), "ended_by %s", s.outcome.endedBy())
	check((end.Reason == "key revoked") == (s.outcome == keyIsRevoked), "a reason only for the revocation")
	check(int(request.Credits+end.Credits) == s.cost(), "%d credits", s.cost())
	check(end.CostEstimated == s.isEstimated() && !request.CostEstimated, "cost_estimated %v, only in the end event", s.isEstimated())
	check(repeatedFields(end) == repeatedFields(request), "the same ids, caller and target in both")

	if s.breaksOff() {
		check(end.Operation == audit.Forward && end.Code == "response_incomplete", "response_incomplete")
	} else {
		check(end.Operation == audit.Stream && end.Code == "" && end.DurationMS == 0, "a stream operation without a duration")
	}

	// A client that disconnects misses the bytes that are still in transit.
	sawAll := s.outcome != clientDisconnects
	check(s.got <= end.BytesSent && (s.got == end.BytesSent || !sawAll), "the %d bytes that the client got", s.got)
	check(end.BytesSent <= s.produced.Load() || s.kind == webSocket, "at most the API's %d bytes", s.produced.Load())
	check(end.BytesReceived == s.uploaded, "%d bytes received", s.uploaded)

	// The API paused before the first part, and again before the second. The gateway's timings can't exceed the client's.
	ms := func(d time.Duration) float64 { return d.Seconds() * 1000 }
	check(ms(s.pause) <= end.FirstByteMS && end.FirstByteMS <= end.TotalMS, "a first byte after at least %s", s.pause)
	check(ms(2*s.pause) <= end.TotalMS && end.TotalMS <= ms(time.Since(s.began)), "a total of at least %s", 2*s.pause)
	check(end.End().After(s.began.Add(2*s.pause)), "the history to order it by its end time")
}

// repeatedFields returns the fields that an end event must repeat from the request's event.
func repeatedFields(e *audit.Entry) string {
	return fmt.Sprint(e.IDs(), e.ProjectID, e.KeyID, e.CredentialKind, e.Client, e.Gateway,
		e.Method, e.Path, e.Route, e.Upstream, e.Plan, e.UserAgent, e.Status)
}
