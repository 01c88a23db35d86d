// Package released provides checks that a store can open data written by earlier releases of the gateway. testdata holds
// an archive for each release, with that data and what the released gateway reported about it. See README.md.
package released

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// keepForever is a history retention period long enough that no saved event expires.
const keepForever = 200 * 365 * 24 * time.Hour

// Acknowledged is the lock state that a gateway confirmed to its clients.
type Acknowledged struct {
	backend.Snapshot
	End time.Time // time of the last acquire, by the store's clock
}

// Responses reads leases.json.
func Responses(t *testing.T, name string) Acknowledged {
	t.Helper()
	var acquires []struct {
		Project, Owner uuid.UUID
		Key, Holder    string
		TTL            int64
		Released       bool
		AcquiredAt     time.Time `json:"acquired_at"` // when the job's run ended; set only if the lease is a job's success mark
		ExpiresAt      time.Time `json:"expires_at"`
		Token          int64     `json:"fencing_token"`
	}
	must(t, json.Unmarshal(Read(t, name, "leases.json"), &acquires))
	all := Acknowledged{Snapshot: backend.NewSnapshot()}
	for _, a := range acquires {
		all.Fences[a.Project] = a.Token
		all.End = a.ExpiresAt.Add(-time.Duration(a.TTL) * time.Second)
		if !a.Released {
			acquiredAt := cmp.Or(a.AcquiredAt, all.End)
			lease := lockcore.Lease{Owner: a.Owner, FencingToken: a.Token, ExpiresAt: a.ExpiresAt, AcquiredAt: acquiredAt, Holder: a.Holder}
			all.Leases[backend.LockID{Project: a.Project, Key: a.Key}] = lease
		}
	}
	return all
}

func (a Acknowledged) locksByProject() map[uuid.UUID]int64 {
	counts := map[uuid.UUID]int64{}
	for project := range a.Fences {
		counts[project] = 0
	}
	for id := range a.Leases {
		counts[id.Project]++
	}
	return counts
}

// WantLeases checks that the store holds exactly the acknowledged leases and that they still work. The store's clock
// must be set to a.End.
func (a Acknowledged) WantLeases(t *testing.T, s backend.Backend) {
	t.Helper()
	if got, err := s.Export(t.Context()); err != nil || !maps.Equal(got.Leases, a.Leases) || !maps.Equal(got.Fences, a.Fences) {
		t.Errorf("content %+v, %v; want %+v", got, err, a.Snapshot)
	}
	if got, err := s.Projects(t.Context()); err != nil || !maps.Equal(got, a.locksByProject()) {
		t.Errorf("projects %v, %v; want %v", got, err, a.locksByProject())
	}
	decide := func(project uuid.UUID, command lockcore.Command) store.Decision {
		d, err := s.Decide(t.Context(), ratelimit.Charge{Project: project, Limit: 600}, command)
		must(t, err)
		return d
	}
	for id, lease := range a.Leases {
		page := decide(id.Project, lockcore.Command{Op: lockcore.List, Limit: 10}).Page
		if !slices.Contains(page.Locks, store.Lock{Key: id.Key, Result: store.Observe(lease, a.End)}) {
			t.Errorf("%s isn't listed: %+v", id.Key, page)
		}
		got := decide(id.Project, lockcore.Command{Op: lockcore.Acquire, Key: id.Key, Owner: uuid.New(), TTL: time.Hour}).Lease
		if got.Verdict != lockcore.LockHeld {
			t.Errorf("another owner acquiring %s: %+v", id.Key, got)
		}
		got = decide(id.Project, lockcore.Command{Op: lockcore.Renew, Key: id.Key, Owner: lease.Owner, TTL: time.Hour}).Lease
		if got.Verdict != lockcore.Extended || got.FencingToken != lease.FencingToken {
			t.Errorf("renewing %s: %+v", id.Key, got)
		}
	}
	for project, last := range a.Fences {
		got := decide(project, lockcore.Command{Op: lockcore.Acquire, Key: "new", Owner: uuid.New(), TTL: time.Hour}).Lease
		if got.Verdict != lockcore.Granted || got.FencingToken <= last {
			t.Errorf("a new lease: %+v, want a fencing token above %d", got, last)
		}
	}
}

// WantHistory checks that the events in audit.jsonl can be found through each history index, even after new events
// are appended.
func WantHistory(t *testing.T, name string, keeper audit.Keeper) {
	t.Helper()
	if name != FirstWithHistory { // that release has no records.json
		checkRetention(t, keeper, readRecords(t, name).Retention)
	}

	h := historytest.Open(t, keeper, audit.Retention{Age: keepForever})
	var all []*audit.Entry
	queries := []audit.Query{{Limit: 1000}}
	for line := range bytes.Lines(Read(t, name, "audit.jsonl")) {
		e, err := audit.ParseEntry(line)
		must(t, err)
		if e.Begins != "" { // start-of-request lines are logged but not stored in the history
			continue
		}

		all = append(all, e)
		queries = append(queries, audit.Query{RequestID: e.RequestID}, audit.Query{ProjectID: e.ProjectID, LockKey: e.LockKey})
	}
	added := historytest.Entries(audit.Ownership, 3)
	historytest.Append(t, h, added...)
	all = append(all, added...)
	sameLine := func(a, b *audit.Entry) bool { return bytes.Equal(a.Line, b.Line) }
	for _, q := range queries {
		if got, want := historytest.Find(t, h, q).Entries, q.Select(all).Entries; len(got) == 0 || !slices.EqualFunc(got, want, sameLine) {
			t.Errorf("%+v: the %d events aren't the %d of the audit log", q, len(got), len(want))
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkRetention checks the limits that apply if none are configured. want is empty if the release didn't record any.
func checkRetention(t *testing.T, keeper audit.Keeper, want string) {
	t.Helper()
	if want == "" {
		return
	}

	h := historytest.Open(t, keeper, audit.Retention{})
	got, err := h.(*history.History).Check(t.Context()) //nolint:errcheck,forcetypeassert // all our stores return this type
	if err != nil || !strings.HasPrefix(got, want) {
		t.Errorf("retention without settings: got %q and error %v, want %q", got, err, want)
	}
	must(t, h.Close()) // a local file can't be reopened until it's closed
}
