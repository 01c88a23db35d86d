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

	"github.com/project-locks/gateway/internal/records/usage"
)

const shutdownTimeout = 10 * time.Second

var projects = []uuid.UUID{{1}, {2}, {3}}

// deployment is two gateways on a real server, in a synctest bubble. It counts the requests that they have served.
type deployment struct {
	t        *testing.T
	random   *rand.Rand
	outside  *outside
	servers  [2]Server // the first is in use
	gateways []*gateway
	sent     map[monthOf]int64
}

type monthOf struct {
	month   usage.Period
	project uuid.UUID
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

func (d *deployment) link() *link { return &link{outside: d.outside, to: d.servers[0].Place} }

func (d *deployment) links() (all []*link) {
	for _, g := range d.gateways {
		all = append(all, g.link)
	}
	return all
}

func (d *deployment) start() *gateway {
	l := d.link()
	g := &gateway{usage.Start(usage.Config{Storage: l, Lists: l, Logger: slog.New(slog.DiscardHandler)}), l}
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

// serve sends a few requests over a period of time. Its last step always sends one to each gateway.
func (d *deployment) serve(length time.Duration) {
	const steps = 4
	for step := range steps {
		d.wait(length / steps)
		for _, g := range d.gateways {
			if step < steps-1 && d.oneIn(3) {
				continue
			}
			project := projects[d.random.IntN(len(projects))]
			g.Add(usage.Request{Time: time.Now(), Project: project, Caller: usage.Caller{Kind: usage.User, ID: "ada"}})
			d.sent[monthOf{usage.Month.At(time.Now()), project}]++
		}
	}
}

func (d *deployment) setFull(full bool) { d.outside.run(func() { d.servers[0].SetFull(full) }) }

// move switches to the other server, and empties that.
func (d *deployment) move() {
	d.servers[0], d.servers[1] = d.servers[1], d.servers[0]
	d.outside.run(d.servers[0].Empty)
}

func (d *deployment) copy(from, to usage.Place) {
	if _, err := usage.Copy(d.t.Context(), from, to); !errors.Is(err, usage.ErrNoUsage) {
		d.must(err)
	}
}

func (d *deployment) checkMonth(month usage.Period, harmless bool) {
	if month.Start().After(time.Now()) {
		return
	}

	answer, err := d.gateways[0].Read(d.t.Context(), usage.Query{Since: month.Start(), Until: month.End()})
	d.must(err)

	billed := map[uuid.UUID]int64{}
	for _, row := range answer.Rows {
		billed[row.Project] = row.Requests
	}

	warns := len(answer.Lacks) > 0
	for _, project := range projects {
		sent := d.sent[monthOf{month, project}]
		silentlyShort := billed[project] < sent && !warns
		if billed[project] > sent || silentlyShort {
			d.t.Errorf("at %s, %s has %d of %d requests, and lacks %q", time.Now().UTC(), month, billed[project], sent, answer.Lacks)
		}
	}
	if harmless && warns {
		d.t.Errorf("at %s, %s lacks %q, although nothing was lost", time.Now().UTC(), month, answer.Lacks)
	}
}
