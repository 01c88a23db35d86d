package usagetest

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
)

const shutdownTimeout = 10 * time.Second

var (
	projects    = []uuid.UUID{{1}, {2}, {3}}
	billingDays = map[uuid.UUID]int{{1}: 1, {2}: 31, {3}: 15}
)

// deployment runs two gateways in a synctest bubble against a real server. It records what they serve and charge.
type deployment struct {
	t         *testing.T
	random    *rand.Rand
	outside   *outside
	servers   [2]Server // the first is in use
	gateways  []*gateway
	served    []usage.Request
	hasLimits bool // true if new gateways track balances, which requires many more store calls

	countsKeys bool // true if each request also counts for a key, which has its project's ID so that any mix-up shows
}

type gateway struct {
	*usage.Meter
	link *link
}

func (g *gateway) stop() {
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	g.Close(ctx)
}

func (g *gateway) kill() {
	g.link.cut.Store(true)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	g.Close(ctx)
}

func (d *deployment) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *deployment) oneIn(n int) bool { return d.random.IntN(n) == 0 }

func (d *deployment) upTo(limit time.Duration) time.Duration {
	return time.Second + time.Duration(d.random.Int64N(int64(limit)))
}

func (d *deployment) wait(pause time.Duration) {
	time.Sleep(pause)
	synctest.Wait()
}

func (d *deployment) link() *link { return &link{outside: d.outside, to: d.servers[0].Location} }

func (d *deployment) links() (all []*link) {
	for _, g := range d.gateways {
		all = append(all, g.link)
	}
	return all
}

func (d *deployment) start() *gateway {
	l := d.link()
	config := usage.Config{Storage: l.storage(), Lists: l, Logger: slog.New(slog.DiscardHandler), CountsKeys: d.countsKeys}
	if d.hasLimits {
		config.HasLimits = func() bool { return true }
		config.HasBillingDays = config.HasLimits
		config.Allowed = func(project uuid.UUID) usage.Allowance {
			return usage.Allowance{PerMonth: usage.Amount{Credits: 1}, BillingDay: billingDays[project]}
		}
	}

	g := &gateway{usage.Start(config), l}
	synctest.Wait()
	return g
}

func (d *deployment) startAll() { d.gateways = []*gateway{d.start(), d.start()} }
func (d *deployment) stopAll()  { d.endAll((*gateway).stop) }
func (d *deployment) killAll()  { d.endAll((*gateway).kill) }

func (d *deployment) endAll(end func(*gateway)) {
	for _, g := range d.gateways {
		end(g)
	}
	d.gateways = nil
}

// serve sends a few requests over the given duration, ending with one to each gateway. It generates charges
// independently of requests in order to test writes that contain only credits. Those occur when a response begins long
// after its request.
func (d *deployment) serve(length time.Duration) {
	const steps = 4
	for step := range steps {
		d.wait(length / steps)
		for _, g := range d.gateways {
			if step < steps-1 && d.oneIn(3) {
				continue
			}
			r := usage.Request{Time: time.Now(), Project: projects[d.random.IntN(len(projects))], Caller: usage.Caller{Kind: usage.User, ID: "ada"}}
			if d.oneIn(2) {
				r.Outcome = usage.Billed
				r.Credits = 1 + d.random.Int64N(1e9)
			}
			g.Add(r)
			if d.countsKeys {
				g.Keys().Add(r)
			}
			d.served = append(d.served, r)
		}
	}
}

func (d *deployment) setFull(full bool) { d.outside.run(func() { d.servers[0].SetFull(full) }) }

// snapshot saves the server's data and returns a function that restores it.
func (d *deployment) snapshot() func() {
	var restore func()
	d.outside.run(func() { restore = d.servers[0].Snapshot() })
	return func() { d.outside.run(restore) }
}

// move switches to the other server and empties it.
func (d *deployment) move() {
	d.servers[0], d.servers[1] = d.servers[1], d.servers[0]
	d.outside.run(d.servers[0].Empty)
}

func (d *deployment) copy(from, to usage.Location) {
	if _, err := usage.Copy(d.t.Context(), from, to); !errors.Is(err, usage.ErrNoUsage) {
		d.must(err)
	}
}

// servedIn returns what a project was served in a month.
func (d *deployment) servedIn(month usage.Span, project uuid.UUID) (served usage.Amount) {
	for _, r := range d.served {
		if r.Project != project || r.Time.Before(month.Start) || !r.Time.Before(month.End) {
			continue
		}
		if r.Outcome == usage.Admitted {
			served.Requests++
		}
		served.Credits += r.Credits
	}
	return served
}

// checkKey is like checkBill, for the usage of the project's key.
func (d *deployment) checkKey(key uuid.UUID, within time.Time, harmless bool) {
	month := usage.BillingMonth(billingDays[key], within)
	result, err := d.gateways[0].Keys().ReadSeries(d.t.Context(), usage.Query{Since: month.Start, Until: month.End, Project: key, By: usage.ByDay})
	if isWaitingForCrash := err != nil && !harmless && time.Since(month.End) < 3*time.Hour; isWaitingForCrash {
		return
	}
	d.must(err)

	var counted usage.Amount
	for _, row := range result.Rows {
		counted.Requests += row.Requests
		counted.Credits += row.Credits
	}
	served := d.servedIn(month, key)
	isTooHigh := counted.Requests > served.Requests || counted.Credits > served.Credits
	hasGaps := len(result.Gaps) > 0
	if isTooHigh || (counted != served && !hasGaps) || (harmless && hasGaps) {
		d.t.Errorf("at %s, a key's usage for %v has %+v of %+v, and the gaps %v", time.Now().UTC(), month, counted, served, result.Gaps)
	}

	keys := d.gateways[1].Keys()
	keys.ExpectKey(key, billingDays[key])
	d.must(keys.Load(key))
	if balance := keys.Balance(key, billingDays[key]); balance.BillingMonth == month && balance.ThisBillingMonth != counted {
		d.t.Errorf("at %s, a key's limits count %+v for %v, but its usage has %+v", time.Now().UTC(), balance.ThisBillingMonth, month, counted)
	}
}

// checkBill compares a project's bill with what was served, for the billing month that contains the given time.
func (d *deployment) checkBill(project uuid.UUID, within time.Time, harmless bool) {
	month := usage.BillingMonth(billingDays[project], within)
	served := d.servedIn(month, project)

	var billed usage.Amount
	result, err := d.gateways[0].Read(d.t.Context(), usage.Query{Since: month.Start, Until: month.End, Project: project, Verify: true})
	d.must(err)
	for _, row := range result.Rows {
		billed = usage.Amount{Requests: row.Requests, Credits: row.Credits}
	}

	isTooHigh := billed.Requests > served.Requests || billed.Credits > served.Credits
	warns := len(result.Caveats) > 0
	if isTooHigh || (billed != served && !warns) {
		d.t.Errorf("at %s, the bill for %v has %+v of %+v, and lacks %q", time.Now().UTC(), month, billed, served, result.Caveats)
	}
	if harmless && warns {
		d.t.Errorf("at %s, the bill for %v lacks %q, although nothing was lost", time.Now().UTC(), month, result.Caveats)
	}

	if balance := d.gateways[1].Balance(project, billingDays[project]); balance.BillingMonth == month && balance.ThisBillingMonth != billed {
		d.t.Errorf("at %s, the limits count %+v for %v, but the bill has %+v", time.Now().UTC(), balance.ThisBillingMonth, month, billed)
	}
}
