package inuse

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

func TestPartsOf_OnlyUnsetVariablesAreChecked(t *testing.T) {
	const store = "redis://locks:6379"
	for _, c := range []struct {
		name, history, registry string
		hasKeeper               bool
		want                    Parts
	}{
		{name: "nothing set", want: Parts{Unset: []Part{History, Registry}}},
		{name: "both set", history: "postgres://db/audit", registry: "postgres://db/registry", hasKeeper: true, want: Parts{Used: []Part{History, Registry}}},
		{name: "store and off", history: "store", registry: "off"},
		{name: "memory", history: "memory", want: Parts{Unset: []Part{Registry}}},
		{name: "the lock store's URL", history: store, hasKeeper: true, want: Parts{Unset: []Part{Registry}}},
		{name: "an app's own history", hasKeeper: true, want: Parts{Used: []Part{History}, Unset: []Part{Registry}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			settings, err := configs.LoadStore(map[string]string{"GATEWAY_STORE": store, "GATEWAY_AUDIT_HISTORY": c.history, "GATEWAY_REGISTRY": c.registry})
			if err != nil {
				t.Fatal(err)
			}
			if got := PartsOf(settings, c.hasKeeper); !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// fakeRecord is a store that can be down or full.
type fakeRecord struct {
	mu             sync.Mutex
	names          []string
	isDown, isFull bool
	reads          int
}

func (r *fakeRecord) InUse(context.Context) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reads++
	if r.isDown {
		return nil, errors.New("down")
	}
	return slices.Clone(r.names), nil
}

func (r *fakeRecord) AddInUse(_ context.Context, names ...string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isFull {
		return errors.New("full")
	}
	r.names = slices.Compact(slices.Sorted(slices.Values(append(r.names, names...))))
	return nil
}

func (r *fakeRecord) RemoveInUse(_ context.Context, names ...string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.names = slices.DeleteFunc(r.names, func(name string) bool { return slices.Contains(names, name) })
	return nil
}

func (r *fakeRecord) isFailing() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isDown || r.isFull
}

// change edits the record, then lets d pass.
func (r *fakeRecord) change(d time.Duration, edit func()) {
	r.mu.Lock()
	edit()
	r.mu.Unlock()
	time.Sleep(d)
	synctest.Wait()
}

// start starts the checker of a gateway that is serving and has reached its parts.
func start(t *testing.T, record *fakeRecord, parts Parts) *Checker {
	c := startIdle(t, record, parts, func(Part) bool { return true })
	c.NoteServing()
	return c
}

func startIdle(t *testing.T, record *fakeRecord, parts Parts, wasReached func(Part) bool) *Checker {
	log := slog.New(slog.DiscardHandler)
	c := Start(Config{
		Record: record, Parts: parts, Revocations: NewRevocations(nil, new(policy.Remembered), log),
		Timeout: time.Second, IsDown: record.isFailing, WasReached: wasReached, Logger: log,
	})
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func wantRecorded(t *testing.T, when string, record *fakeRecord, want ...string) {
	t.Helper()
	if got, _ := record.InUse(t.Context()); !slices.Equal(got, want) {
		t.Errorf("%s: the store has %q, want %q", when, got, want)
	}
}

func wantMissing(t *testing.T, when string, c *Checker, want ...Part) {
	t.Helper()
	if got := c.Missing(); !slices.Equal(got, want) {
		t.Errorf("%s: the gateway lacks %v, want %v", when, got, want)
	}
}

func TestChecker_AddedSettingStopsNoRunningGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		withoutRegistry := Parts{Unset: []Part{History, Registry}}
		running := start(t, record, withoutRegistry)
		start(t, record, Parts{Used: []Part{Registry}}).CatchUp(t.Context())

		later := start(t, record, withoutRegistry)
		wantMissing(t, "started after the rollout began", later, Registry)
		record.change(renewInterval, func() {})
		wantMissing(t, "started before the rollout", running)

		if got := running.Warnings(); len(got) != 1 || !strings.Contains(got[0], "GATEWAY_REGISTRY: not set") || !strings.Contains(got[0], "next start") {
			t.Errorf("started before the rollout: got the warnings %q, want one about GATEWAY_REGISTRY and the next start", got)
		}
		if got := later.Warnings(); len(got) > 0 {
			t.Errorf("already refusing requests: got the warnings %q, want none", got)
		}
	})
}

func TestChecker_RecordsOnlyWhatTheGatewayHasServedWith(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{}
		var hasRegistry atomic.Bool
		c := startIdle(t, record, Parts{Used: []Part{History, Registry}}, func(part Part) bool { return part == History || hasRegistry.Load() })
		record.change(time.Hour, func() {})
		wantRecorded(t, "before serving", record)

		record.change(time.Second, c.NoteServing)
		wantRecorded(t, "serving without the registry", record, History.Name)

		refusing := start(t, record, Parts{Used: []Part{Registry}, Unset: []Part{History}})
		refusing.CatchUp(t.Context())
		wantRecorded(t, "after a gateway that refuses requests has reached the registry", record, History.Name)

		record.change(time.Second, func() { hasRegistry.Store(true) })
		wantRecorded(t, "serving with both", record, History.Name, Registry.Name)
	})
}

func TestChecker_ChecksAsSoonAsTheStoreAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{names: []string{History.Name, "of a later release"}, isDown: true}
		unset := Parts{Unset: []Part{History, Registry}}
		waiting := start(t, record, unset)
		probed := start(t, record, unset)
		record.change(time.Minute+time.Millisecond, func() { record.reads = 0 })
		wantMissing(t, "while the store is down", waiting)
		if record.reads != 12 {
			t.Errorf("two gateways made %d attempts in a minute of the outage, want 12", record.reads)
		}

		record.change(0, func() { record.isDown = false })
		probed.CatchUp(t.Context())
		wantMissing(t, "after a readiness check", probed, History)

		time.Sleep(time.Second)
		wantMissing(t, "a second after the store returned", waiting, History)
	})
}

func TestChecker_KeepsRecording(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &fakeRecord{names: []string{History.Name}, isFull: true}
		wantMissing(t, "on a full store", start(t, record, Parts{Unset: []Part{History}}), History)
		start(t, record, Parts{Used: []Part{Registry}})

		time.Sleep(time.Hour)
		record.change(time.Second, func() { record.isFull = false })
		wantRecorded(t, "a second after the store got space", record, History.Name, Registry.Name)

		record.change(renewInterval, func() { record.names = nil })
		wantRecorded(t, "a minute after the store lost its data", record, Registry.Name)
	})
}
