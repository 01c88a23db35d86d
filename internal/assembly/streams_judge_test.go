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

var streamsSeed = flag.Uint64("streams-seed", 1, "the seed from which the judge of end events draws its streams")

const streamsPolicy = `
routes:
  /: {auth: required, cost: 3}
  /chat: {auth: required, cost: 100, cost_field: prompt + 2*tokens}
  /balance: {auth: required, cost: 0}
projects:
  %s: {plan: pro, revoked_keys: [%s]}
plans:
  pro: {credits_per_day: %d}
`

const streamsCredits = 1_000_000_000

// The judge knows only what the clients and the API saw: who acted first, the bytes, the times and the true cost.
func TestStreams_EndEventsEqualWhatClientsAndTheAPISaw(t *testing.T) {
	t.Parallel()
	t.Logf("-streams-seed=%d", *streamsSeed)
	plays := drawPlays(rand.New(rand.NewPCG(*streamsSeed, 0)))
	j := startJudge(t, plays)

	// Each stream begins. Those that their own sides end are over first, and the gateway has to end the others.
	var begun sync.WaitGroup
	open := 0
	for _, p := range plays {
		begun.Add(1)
		go p.run(t, j.addr, j.keyOf(p), begun.Done)
		if p.fate.isByGateway() {
			open++
		}
	}
	begun.Wait()
	j.awaitEnds(apiFinishes, apiBreaksOff, clientLeaves, clientCloses)
	j.awaitMetric("gateway_open_streams", open)
	if row := fmt.Sprintf(`"open_streams":%d,`, open); !strings.Contains(j.adminGet("/gateways").Body.String(), row) {
		t.Errorf("/gateways has %s, want %s", j.adminGet("/gateways").Body, row)
	}

	j.writePolicy("leaked")
	j.Reload()
	j.awaitEnds(keyIsRevoked)
	j.judgeTotals()

	j.stop()
	must(t, testkit.Receive(t, j.served, "the gateway to shut down"))
	must(t, j.Close())
	for _, p := range plays {
		<-p.over
		j.judge(p)
	}
}

type streamJudge struct {
	shop
	plays  []*play
	addr   string
	policy string // path of the file
	leaked string // the key that gets revoked
	stop   func()
	served chan error
}

func startJudge(t *testing.T, plays []*play) *streamJudge {
	testkit.AvoidMidnight(time.Minute)

	api := httptest.NewServer(playAPI(plays))
	t.Cleanup(api.Close)

	j := &streamJudge{plays: plays, policy: writePolicy(t, ""), served: make(chan error, 1)}
	j.host = &host{t: t, project: uuid.New(), audit: &testkit.Log{}}
	j.key = j.mint("usual")
	j.leaked = j.mint("leaked")
	j.writePolicy("another")

	settings := loadSettings(t, map[string]string{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": j.policy, "GATEWAY_AUDIT_FORWARDED": "all",
		"GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_TIMEOUT": "300ms",
	})
	j.Gateway = open(t, gateway.Config{Store: newStore(t), Settings: settings, AuditLog: j.audit, Logger: slog.New(slog.DiscardHandler)})

	public, admin := listenTCP(t), listenTCP(t)
	j.addr = public.Addr().String()
	j.url = "http://" + j.addr

	ctx, stop := context.WithCancel(t.Context())
	j.stop = stop
	go func() { j.served <- j.Serve(ctx, public, admin) }()
	return j
}

func (j *streamJudge) mint(id string) string {
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: j.project, KeyID: id, IssuedAt: time.Now()})
	must(j.t, err)
	return key
}

func (j *streamJudge) keyOf(p *play) string {
	if p.fate == keyIsRevoked {
		return j.leaked
	}
	return j.key
}

func (j *streamJudge) writePolicy(revoked string) {
	must(j.t, os.WriteFile(j.policy, fmt.Appendf(nil, streamsPolicy, j.project, revoked, streamsCredits), 0o600))
}

// awaitEnds waits until the streams with these fates have an end event.
func (j *streamJudge) awaitEnds(fates ...fate) {
	for _, p := range j.plays {
		for _, f := range fates {
			if p.fate == f {
				testkit.Eventually(j.t, p.String()+" has an end event", func() bool { return j.audit.Count(p.id, "ended_by") > 0 })
			}
		}
	}
}

func (j *streamJudge) eventsOf(p *play) (events []*audit.Entry) {
	for line := range strings.Lines(j.audit.String()) {
		if strings.Contains(line, p.id) {
			e, err := audit.ParseEntry([]byte(line))
			must(j.t, err)
			events = append(events, e)
		}
	}
	return events
}

// awaitMetric waits until the series that begin like this add up to want.
func (j *streamJudge) awaitMetric(start string, want int) {
	j.t.Helper()
	series := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(start) + `\S* (\S+)$`)
	read := func() (sum int) {
		for _, match := range series.FindAllStringSubmatch(j.adminGet("/metrics").Body.String(), -1) {
			value, _ := strconv.ParseFloat(match[1], 64)
			sum += int(value)
		}
		return sum
	}

	if got := testkit.Await(want, read); got != want {
		j.t.Errorf("%s adds up to %d, want %d", start, got, want)
	}
}

// judgeTotals compares the metrics and the project's credits, while only the streams for the shutdown are open.
func (j *streamJudge) judgeTotals() {
	ended := map[string]int{}
	var open, sent, taken, estimates int
	for _, p := range j.plays {
		if p.fate == gatewayStops {
			open++
			taken += p.reserved()
			continue
		}

		ended[p.fate.ender()]++
		taken += p.cost()
		if p.isEstimated() {
			estimates++
		}
		for _, e := range j.eventsOf(p) {
			sent += int(e.BytesSent)
		}
	}

	for by, count := range ended {
		j.awaitMetric(fmt.Sprintf(`gateway_route_streams_total{ended_by=%q`, by), count)
	}
	j.awaitMetric("gateway_route_stream_duration_seconds_count", len(j.plays)-open)
	j.awaitMetric("gateway_route_stream_sent_bytes_total", sent)
	j.awaitMetric("gateway_open_streams", open)
	j.awaitMetric("gateway_route_estimated_costs_total", estimates)

	// The API's faults cause a warning, and revocations don't.
	warned := j.adminGet("/gateways").Body.String()
	if !strings.Contains(warned, "on /chat (broken_off)") || strings.Contains(warned, "(revocation)") {
		j.t.Errorf("/gateways has %s, want a warning only about the streams that the API broke off", warned)
	}

	if got := streamsCredits - j.creditsLeft(); got != taken {
		j.t.Errorf("the project has used or reserved %d credits, want %d", got, taken)
	}
}

// judge compares the events of one stream.
func (j *streamJudge) judge(p *play) {
	events := j.eventsOf(p)
	if len(events) != 2 {
		j.t.Errorf("%s has %d events, want the usual one and an end event", p, len(events))
		return
	}
	usual, end := events[0], events[1]
	check := func(holds bool, format string, args ...any) {
		if !holds {
			j.t.Errorf("%s: want %s, but its events are\n%s%s", p, fmt.Sprintf(format, args...), usual.Line, end.Line)
		}
	}

	check(usual.Operation == audit.Forward && usual.Code == "" && usual.EndedBy == "", "a usual event without an end")
	check(end.EndedBy == p.fate.ender(), "ended_by %s", p.fate.ender())
	check((end.Reason == "key revoked") == (p.fate == keyIsRevoked), "a reason only for the revocation")
	check(int(usual.Credits+end.Credits) == p.cost(), "%d credits", p.cost())
	check(end.CostEstimated == p.isEstimated() && !usual.CostEstimated, "cost_estimated %v, only in the end event", p.isEstimated())
	check(repeatedIn(end) == repeatedIn(usual), "the same ids, caller and target in both")

	if p.breaksOff() {
		check(end.Operation == audit.Forward && end.Code == "response_incomplete", "response_incomplete")
	} else {
		check(end.Operation == audit.Stream && end.Code == "" && end.DurationMS == 0, "the operation stream, without a duration")
	}

	// A client that leaves doesn't see what is still on its way.
	sawAll := p.fate != clientLeaves
	check(p.got <= end.BytesSent && (p.got == end.BytesSent || !sawAll), "the %d bytes that the client got", p.got)
	check(end.BytesSent <= p.produced.Load() || p.kind == webSocket, "at most the API's %d bytes", p.produced.Load())
	check(end.BytesReceived == p.uploaded, "%d bytes received", p.uploaded)

	// The API paused before the first part, and again before the others. The gateway's times are within the client's.
	ms := func(d time.Duration) float64 { return d.Seconds() * 1000 }
	check(ms(p.pause) <= end.FirstByteMS && end.FirstByteMS <= end.TotalMS, "a first byte after at least %s", p.pause)
	check(ms(2*p.pause) <= end.TotalMS && end.TotalMS <= ms(time.Since(p.began)), "a total of at least %s", 2*p.pause)
	check(end.End().After(p.began.Add(2*p.pause)), "its place in the history at its end")
}

// repeatedIn returns what an end event has to repeat.
func repeatedIn(e *audit.Entry) string {
	return fmt.Sprint(e.IDs(), e.ProjectID, e.KeyID, e.CredentialKind, e.Client, e.Gateway,
		e.Method, e.Path, e.Route, e.Upstream, e.Plan, e.UserAgent, e.Status)
}
