package storetest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// model is a minimal reference store that applies the quota and lease logic to three maps.
type model struct {
	windows map[uuid.UUID]ratelimit.Windows
	fences  map[uuid.UUID]int64
	leases  map[lock]lockcore.Lease
}

type lock struct {
	project uuid.UUID
	key     string
}

func (m *model) decide(charge ratelimit.Charge, command lockcore.Command, now time.Time) store.Decision {
	at := lock{charge.Project, command.Key}
	before := lockcore.State{Lease: m.leases[at], LastFencingToken: m.fences[charge.Project]}
	for lock, lease := range m.leases {
		if lock.project == charge.Project && now.Before(lease.FreeAt()) {
			before.Leases++
		}
	}

	after, d := store.Apply(store.Records{Lock: before, Quota: m.windows[charge.Project]}, charge, command, now)
	m.leases[at] = after.Lock.Lease
	m.fences[charge.Project] = after.Lock.LastFencingToken
	m.windows[charge.Project] = after.Quota

	if d.Quota.Admitted && command.Op == lockcore.List {
		d.Page = m.list(charge.Project, command.Key, now)
	}
	return d
}

func (m *model) list(project uuid.UUID, prefix string, now time.Time) *store.Page {
	page := &store.Page{}
	for at, lease := range m.leases {
		result := store.Observe(lease, now)
		if at.project == project && strings.HasPrefix(at.key, prefix) && result.Held() {
			page.Locks = append(page.Locks, store.Lock{Key: at.key, Result: result})
		}
	}
	slices.SortFunc(page.Locks, func(a, b store.Lock) int { return strings.Compare(a.Key, b.Key) })
	return page
}

// testRandomHistories runs random commands against the store and the model and compares the results. Between commands
// it advances the clock, mostly to phase boundaries. Independently of the model, it checks that fencing tokens never
// decrease.
func testRandomHistories(t *testing.T, d *driver) {
	d.limit = 30
	moves := []time.Duration{
		0, time.Microsecond, time.Millisecond, 999 * time.Millisecond, time.Second,
		4 * time.Second, 5 * time.Second, 6*time.Second - time.Microsecond, 6 * time.Second, time.Minute,
		lockcore.TakeoverWindow, lockcore.TakeoverWindow + 6*time.Second - time.Microsecond, lockcore.TakeoverWindow + 6*time.Second,
		lockcore.MaxLifetime - 3*time.Second,
	}

	elapsed := time.Duration(0)
	rapid.Check(t, func(r *rapid.T) {
		m := &model{map[uuid.UUID]ratelimit.Windows{}, map[uuid.UUID]int64{}, map[lock]lockcore.Lease{}}
		projects := []uuid.UUID{uuid.New(), uuid.New()} // new projects have no records
		tokens := map[lock]lockcore.Result{}

		for range rapid.IntRange(1, 60).Draw(r, "commands") {
			elapsed += rapid.SampledFrom(moves).Draw(r, "elapsed")
			d.at(elapsed)
			charge := ratelimit.Charge{Project: rapid.SampledFrom(projects).Draw(r, "project"), Limit: d.limit, Reserve: 5}
			command := lockcore.Command{
				Op:    rapid.SampledFrom(lockcore.Ops[:]).Draw(r, "op"),
				Key:   rapid.SampledFrom([]string{"a", "a:b", "c"}).Draw(r, "key"),
				Owner: rapid.SampledFrom([]uuid.UUID{locktest.Me, locktest.Other}).Draw(r, "owner"),
				TTL:   rapid.SampledFrom([]time.Duration{lockcore.MinTTL, 7 * time.Second, lockcore.MaxTTL}).Draw(r, "ttl"),

				Holder:    rapid.SampledFrom([]string{"", "cron-3 pid 4711"}).Draw(r, "holder"),
				MaxLeases: rapid.SampledFrom([]int64{0, 2}).Draw(r, "max leases"),
				Waiting:   rapid.SampledFrom([]lockcore.Waiting{lockcore.NotWaiting, lockcore.First, lockcore.Queued}).Draw(r, "waiting"),
				Limit:     10,
			}
			at := lock{charge.Project, command.Key}
			command.FencingToken = rapid.SampledFrom([]int64{0, 1, tokens[at].FencingToken}).Draw(r, "token")

			got := d.run(charge, command)
			want := m.decide(charge, command, d.now)
			want.Ended = got.Ended // stores may leave this field unset; testEnded checks it separately
			if !reflect.DeepEqual(got, want) {
				r.Fatalf("%v by %v at T%+v:\n got %+v\nwant %+v", command.Op, command.Owner, elapsed, got, want)
			}

			if locktest.Owns(got.Lease.Verdict) {
				if got.Lease.FencingToken < tokens[at].FencingToken {
					r.Fatalf("token %d of %q after %d", got.Lease.FencingToken, command.Key, tokens[at].FencingToken)
				}
				tokens[at] = got.Lease
			}
		}
	})
}
