package admission

import (
	"bufio"
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/reservations"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit/counttest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

// clockStore counts the requests of one project on the test's clock. Every lock has a lease with the same fencing token.
type clockStore struct {
	store.Store
	projects [2]ratelimit.Window // by counter
	callers  map[uuid.UUID]ratelimit.Window
	days     map[uuid.UUID]ratelimit.Day
	listed   counttest.Counts
	space    int64       // capacity for new callers in listed
	totals   *fakeTotals // nil if the store ignores totals

	FencingToken int64
	isDown       bool
	OnCall       func() // runs at the start of each call, if it's set
}

func (s *clockStore) Decide(_ context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if s.OnCall != nil {
		s.OnCall()
	}
	if s.isDown {
		return store.Decision{}, store.ErrDown
	}

	if command.Op != lockcore.NoOp && !charge.IsPlain() {
		panic("with a command, Redis would count only the project's minute")
	}

	d := store.Decision{At: time.Now()}
	w := ratelimit.Windows{Project: s.projects[charge.Counter], Caller: s.callers[charge.Caller], Day: s.days[charge.Caller]}
	w, d.Quota = s.listed.Take(w, charge, s.space, d.At)
	s.projects[charge.Counter], s.callers[charge.Caller], s.days[charge.Caller] = w.Project, w.Caller, w.Day
	if charge.Totals != nil && s.totals != nil {
		s.totals.decide(charge.Totals, &d.Quota)
	}

	d.Lease.FencingToken, d.Lease.ExpiresAt = s.FencingToken, d.At.Add(time.Minute)
	return d, nil
}

func (*clockStore) Close() error { return nil }

// LimitedGateway is a gateway without sockets, so it can run on a fake clock. It uses the real Admission and usage meter.
type LimitedGateway struct {
	t         *testing.T
	policy    *policy.Policy
	Admission *Admission
	Counts    *clockStore
	storage   usage.Storage
	meter     *usage.Meter
	Keys      map[string]string // by the sender's name
	log       strings.Builder
	running   []func() // one function per in-flight request, which ends that request

	countsKeys bool // see withKey
}

func newLimitedGateway(t *testing.T, policyText string) *LimitedGateway {
	t.Helper()
	p, err := policy.Parse("policy.yaml", []byte(policyText))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, policyText)
	}
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{requesttest.Secret}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	credentials, _ := auth.NewCache(verifier, time.Now)

	g := &LimitedGateway{t: t, policy: p, storage: usage.InMemory(), Keys: map[string]string{
		"service":  requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.Max}),
		"visitor":  requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.Anon, Project: uuid.Max}),
		"platform": strings.Repeat("a", 64),
		"wrong":    "sk-wrong",
	}}
	g.Counts = &clockStore{
		callers: map[uuid.UUID]ratelimit.Window{}, days: map[uuid.UUID]ratelimit.Day{},
		listed: counttest.Counts{}, space: ratelimit.MaxCallers, FencingToken: 1,
	}
	g.Admission = &Admission{Credentials: credentials, Policy: func() *policy.Policy { return p }, Store: g.Counts, StoreTimeout: time.Second, KeepsLimits: true}
	g.startMeter()
	t.Cleanup(func() { g.meter.Close(context.Background()) })
	return g
}

// keepTotalsIn makes the gateway use s, a store that keeps totals.
func (g *LimitedGateway) keepTotalsIn(s store.Store) {
	tracker := reservations.NewTracker(s, g.Admission.StoreTimeout)
	g.t.Cleanup(func() { _ = tracker.Close() })
	g.Admission.Store = tracker
	g.Admission.Tracker = tracker
}

func (g *LimitedGateway) startMeter() {
	limits := g.policy.Project(uuid.Max)
	g.meter = usage.Start(usage.Config{
		Storage: g.storage, Logger: slog.New(slog.DiscardHandler), CountsKeys: g.countsKeys,
		HasLimits: func() bool { return true }, HasBillingDays: func() bool { return true },
		Allowed: func(uuid.UUID) usage.Allowance {
			return usage.Allowance{PerDay: usage.Amount{Requests: 1}, BillingDay: limits.BillingDay}
		},
	})
	g.meter.AwaitBalances(time.Second)
	g.Admission.Usage = g.meter
}

// sleep ends the in-flight requests and advances the clock. It stops the meter meanwhile, because a month of ticks is slow.
func (g *LimitedGateway) sleep(d time.Duration) {
	for _, end := range g.running {
		end()
	}
	g.running = nil

	until := time.Now().Add(d)
	g.meter.Close(g.t.Context())
	time.Sleep(time.Until(until))
	g.startMeter()
}

// call describes a request to send, and how the API handles it.
type call struct {
	sender      string // a key's name or "nobody", optionally followed by an address and an X-Forwarded-For value
	path        string // a route's prefix, or /locks
	isFenced    bool
	isPreflight bool
	isUnsent    bool // true if the API can't be reached
	isSlow      bool // true if the request stays in flight until the next sleep, and then costs 0

	takes time.Duration // how long the API takes to respond
	saves int64         // the route's cost minus the actual cost, in credits
	conn  net.Conn      // the connection that it arrives on; may be nil
}

// reply is the response to a call, with its audit event.
type reply struct {
	status int
	text   string
	header http.Header
	event  audit.Event
}

func (g *LimitedGateway) send(sent call) reply {
	kind, address, _ := strings.Cut(sent.sender, " ")
	head := "GET " + sent.path + " HTTP/1.1\r\nHost: api.example\r\n"
	if key := g.Keys[kind]; key != "" {
		head += "Authorization: Bearer " + key + "\r\n"
	}
	if _, forwardedFor, found := strings.Cut(address, " "); found {
		head += "X-Forwarded-For: " + forwardedFor + "\r\n"
	}
	if sent.isPreflight {
		head = strings.Replace(head, "GET", "OPTIONS", 1) + "Origin: https://a.example\r\nAccess-Control-Request-Method: GET\r\n"
	}
	if sent.isFenced {
		head += protocol.HeaderFence + ": job=1\r\n"
	}
	c := requesttest.RequestFrom(address, nil)
	if sent.conn != nil {
		c.Init2(sent.conn, nil, false)
	}
	if err := c.Request.Header.Read(bufio.NewReader(strings.NewReader(head + "\r\n"))); err != nil {
		g.t.Fatal(err)
	}

	o := server.Observer{Logger: slog.New(slog.NewTextHandler(&g.log, nil))}
	r := o.Begin(c)
	cost, err := g.admit(c, r, sent.path)
	if err == nil && sent.isUnsent {
		o.End(c, r, time.Now())
		return reply{status: http.StatusBadGateway}
	}
	if err == nil {
		r.MarkSent()
		time.Sleep(sent.takes)
	} else {
		request.WriteErrorResponse(c, request.ToErrorResponse(err))
	}

	if err == nil && sent.isSlow {
		g.running = append(g.running, func() { o.End(c, r, time.Now()) })
		return reply{status: http.StatusOK}
	}
	r.BillCredits(cost - sent.saves)
	o.End(c, r, time.Now())

	var body request.ErrorResponse
	_ = json.Unmarshal(c.Response.Body(), &body) // an admitted request has no body
	got := reply{status: c.Response.StatusCode(), text: body.Text, header: http.Header{}, event: r.MainEvent()}
	for name, value := range c.Response.Header.All() {
		got.header.Add(string(name), string(value))
	}
	return got
}

func (g *LimitedGateway) admit(c *fasthttp.RequestCtx, r *request.Record, path string) (cost int64, err error) {
	if path == "/locks" {
		caller, _ := g.Admission.Authenticate(c)
		charge := ratelimit.Charge{Project: caller.Project, Counter: ratelimit.Locks, Limit: caller.Policy.LocksPerMinute}
		_, err = g.Admission.Count(c, &caller, charge, onlyCount)
		return 0, err
	}

	routes := g.policy.Routes()
	route := routes[slices.IndexFunc(routes, func(r policy.Route) bool { return r.Prefix == path })]
	return route.Cost, g.Admission.Admit(c, r, route)
}

// hits returns the number of refusals per limit in the project's usage for today.
func (g *LimitedGateway) hits() map[string]int64 {
	arrived := time.Now().Add(-time.Second) // a wait for a permit can last past midnight
	result, err := g.meter.Read(g.t.Context(), usage.Query{Since: arrived.Truncate(24 * time.Hour), By: usage.ByDay})
	if err != nil {
		g.t.Fatal(err)
	}

	hits := map[string]int64{}
	for _, row := range result.Rows {
		for limit := range usage.Limits {
			if row.Hits[limit] > 0 {
				hits[limit.String()] += row.Hits[limit]
			}
		}
	}
	return hits
}
