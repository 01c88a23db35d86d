package storetest

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/internal/waitline"
	"github.com/project-locks/gateway/ratelimit"
)

// lineModel is a minimal single-project reference store with wait queues.
type lineModel struct {
	quota  ratelimit.Windows
	fence  int64
	leases map[string]lockcore.Lease
	lines  map[string]string
}

func (m *lineModel) decide(charge ratelimit.Charge, command lockcore.Command, now time.Time) store.Decision {
	before := waitline.Records{Line: m.lines[waitline.Name(command)], LastFencingToken: m.fence, Quota: m.quota}
	for _, key := range waitline.Keys(command) {
		before.Leases = append(before.Leases, m.leases[key])
	}
	for _, lease := range m.leases {
		if now.Before(lease.FreeAt()) {
			before.Held++
		}
	}

	o := waitline.Serve(before, charge, command, now)
	for i, key := range waitline.Keys(command) {
		m.leases[key] = o.Leases[i]
	}
	m.lines[waitline.Name(command)] = o.Line
	m.fence = o.LastFencingToken
	m.quota = o.Quota
	return o.Decision
}

// drawLineCommand picks a client and a random command for it. The command may reuse the client's current ticket.
func drawLineCommand(r *rapid.T, clients []*poller, key string) (*poller, lockcore.Command) {
	client := rapid.SampledFrom(clients).Draw(r, "client")
	c := client.command
	c.Key = key
	c.TTL = lockcore.MinTTL
	c.MaxLeases = rapid.SampledFrom([]int64{0, 0, 0, 1}).Draw(r, "max leases")
	c.Waiting = rapid.SampledFrom([]lockcore.Waiting{lockcore.First, lockcore.Queued}).Draw(r, "waiting")
	c.Poll = lockcore.Poll{
		Gateway: rapid.Uint32Range(1, 2).Draw(r, "gateway"),
		Ticket:  rapid.SampledFrom([]int64{0, c.Poll.Ticket}).Draw(r, "ticket"),
		Left:    rapid.SampledFrom([]time.Duration{25 * time.Second, 25 * time.Second, time.Second, 0}).Draw(r, "left"),
		Oldest:  rapid.IntRange(0, 4).Draw(r, "oldest") == 4,
		Long:    rapid.Bool().Draw(r, "long"),
	}

	if key != "key" && rapid.IntRange(0, 3).Draw(r, "names its slot") < 3 {
		c.Key = "key"
		c.Slots = rapid.IntRange(1, 2).Draw(r, "slots")
	}

	plain := lockcore.Command{Key: key, Owner: c.Owner, Waiter: c.Waiter, TTL: c.TTL}
	switch rapid.SampledFrom([]string{"poll", "poll", "poll", "poll", "release", "release", "leave", "try", "other"}).Draw(r, "kind") {
	case "leave":
		c.Op = lockcore.Release
		c.Owner = uuid.Nil
	case "try":
		c.Poll = lockcore.Poll{}
		c.Waiting = lockcore.NotWaiting
	case "release":
		plain.Op = rapid.SampledFrom([]lockcore.Op{lockcore.Release, lockcore.ForceRelease}).Draw(r, "op")
		c = plain
	case "other":
		plain.Op = rapid.SampledFrom([]lockcore.Op{lockcore.Renew, lockcore.Read}).Draw(r, "op")
		plain.CountWaiters = true
		c = plain
	}
	return client, drawJob(r, c)
}

// drawJob randomly turns some commands into scheduled job commands.
func drawJob(r *rapid.T, c lockcore.Command) lockcore.Command {
	canBeJob := c.Slots == 0 && c.Owner != uuid.Nil && (c.Op == lockcore.Acquire || c.Op == lockcore.Release)
	if canBeJob && rapid.IntRange(0, 2).Draw(r, "job") == 2 {
		c.Job = lockcore.Job{
			Marked: true,
			Period: rapid.SampledFrom([]time.Duration{lockcore.MinTTL, lockcore.MaxTTL}).Draw(r, "period"),
			Ago:    rapid.SampledFrom([]time.Duration{0, time.Second, time.Minute}).Draw(r, "ago"),
		}
	}
	return c
}

// testRandomLines compares the store with the model. Independently of the model, it checks that a lock is never granted
// while another client may still believe it holds the lock.
func testRandomLines(t *testing.T, d *driver) {
	moves := []time.Duration{
		0, 0, 0, 0, time.Microsecond, 10 * time.Millisecond, 499 * time.Millisecond, 500 * time.Millisecond, time.Second,
		time.Second, 2 * time.Second, 5 * time.Second, time.Minute,
	}

	elapsed := time.Duration(0)
	rapid.Check(t, func(r *rapid.T) {
		project := uuid.New()
		m := &lineModel{leases: map[string]lockcore.Lease{}, lines: map[string]string{}}
		keys := rapid.SampledFrom([][]string{{"key"}, {"key.slot-1", "key.slot-2"}}).Draw(r, "keys")
		clients := []*poller{d.poller(1, 1), d.poller(2, 1), d.poller(3, 1), d.poller(4, 1), d.poller(5, 1)}
		believed := map[string]lockcore.Result{}

		for range rapid.IntRange(20, 60).Draw(r, "commands") {
			if move := rapid.SampledFrom(moves).Draw(r, "elapsed"); move > 0 {
				elapsed += move
				d.at(elapsed)
			}

			client, command := drawLineCommand(r, clients, rapid.SampledFrom(keys).Draw(r, "key"))
			charge := ratelimit.Charge{Project: project, Limit: rapid.SampledFrom([]int64{ratelimit.Unlimited, 10}).Draw(r, "limit")}
			got := d.run(charge, command)
			want := m.decide(charge, command, d.now)
			if !reflect.DeepEqual(got, want) {
				r.Fatalf("%+v at T%+v:\n got %+v\nwant %+v", command, elapsed, got, want)
			}
			if got.Turn.Ticket != 0 {
				client.command.Poll.Ticket = got.Turn.Ticket
			}

			key := slots.Key(command.Key, got.Turn.Slot)
			last := believed[key]
			isNew := got.Lease.Verdict == lockcore.Granted || got.Lease.Verdict == lockcore.TakenOver
			conflicts := d.now.Before(last.AvailableAt()) || got.Lease.FencingToken <= last.FencingToken
			switch {
			case isNew && conflicts:
				r.Fatalf("%s was granted as %+v during %+v", key, got.Lease, last)
			case locktest.Owns(got.Lease.Verdict):
				believed[key] = got.Lease
			case got.Lease.Verdict == lockcore.Released:
				believed[key] = lockcore.Result{FencingToken: last.FencingToken}
			}
		}
	})
}
