package inuse

import (
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/storage/nameset"
	"github.com/project-locks/gateway/internal/storage/nameset/namesettest"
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

func TestForwardingPartsOf_ChecksThePolicyOnlyWithAnUpstream(t *testing.T) {
	api := configs.UpstreamURL{Scheme: "http", Host: "api"}
	for _, c := range []struct {
		name     string
		settings configs.Settings
		want     Parts
	}{
		{name: "both set", settings: configs.Settings{Upstream: api, PolicyFile: "policy.yaml"}, want: Parts{Used: []Part{Policy}}},
		{name: "no policy", settings: configs.Settings{Upstream: api}, want: Parts{Unset: []Part{Policy}}},
		{name: "locks only"},
		{name: "locks only, with a policy", settings: configs.Settings{PolicyFile: "policy.yaml"}},
		{name: "gateway dev", settings: configs.Settings{Upstream: api, IsDev: true}},
		{name: "gateway dev, with a policy", settings: configs.Settings{Upstream: api, PolicyFile: "policy.yaml", IsDev: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := ForwardingPartsOf(c.settings); !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

// gateway is a Checker that follows a store.
type gateway struct {
	*Checker
	*nameset.Follower
}

// start starts a gateway that is serving and has reached its parts.
func start(t *testing.T, record *namesettest.Storage, parts Parts) gateway {
	g := startIdle(t, record, parts, func(Part) bool { return true })
	g.AllowWrites()
	return g
}

func startIdle(t *testing.T, record *namesettest.Storage, parts Parts, isInUse func(Part) bool) gateway {
	c := NewChecker(parts, isInUse, slog.New(slog.DiscardHandler))
	return gateway{c, record.Follow(t, c)}
}

func wantRecorded(t *testing.T, when string, record *namesettest.Storage, want ...string) {
	t.Helper()
	if got, _ := record.InUse(t.Context()); !slices.Equal(got, want) {
		t.Errorf("%s: the store has %q, want %q", when, got, want)
	}
}

func wantMissing(t *testing.T, when string, c gateway, want ...Part) {
	t.Helper()
	if got := c.Missing(); !slices.Equal(got, want) {
		t.Errorf("%s: the gateway lacks %v, want %v", when, got, want)
	}
}

func TestChecker_AddedSettingStopsNoRunningGateway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{}
		withoutRegistry := Parts{Unset: []Part{History, Registry}}
		running := start(t, record, withoutRegistry)
		start(t, record, Parts{Used: []Part{Registry}}).CatchUp(t.Context())

		later := start(t, record, withoutRegistry)
		wantMissing(t, "started after the rollout began", later, Registry)
		record.Change(nameset.RereadInterval, func() {})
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
		record := &namesettest.Storage{}
		var hasRegistry atomic.Bool
		c := startIdle(t, record, Parts{Used: []Part{History, Registry}}, func(part Part) bool { return part == History || hasRegistry.Load() })
		record.Change(time.Hour, func() {})
		wantRecorded(t, "before serving", record)

		record.Change(time.Second, c.AllowWrites)
		wantRecorded(t, "serving without the registry", record, History.Name)

		refusing := start(t, record, Parts{Used: []Part{Registry}, Unset: []Part{History}})
		refusing.CatchUp(t.Context())
		wantRecorded(t, "after a gateway that refuses requests has reached the registry", record, History.Name)

		record.Change(time.Second, func() { hasRegistry.Store(true) })
		wantRecorded(t, "serving with both", record, History.Name, Registry.Name)
	})
}

func TestChecker_ChecksAsSoonAsTheStoreAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{Names: []string{History.Name, "of a later release"}, IsDown: true}
		unset := Parts{Unset: []Part{History, Registry}}
		waiting := start(t, record, unset)
		probed := start(t, record, unset)
		record.Change(time.Minute+time.Millisecond, func() { record.Reads = 0 })
		wantMissing(t, "while the store is down", waiting)
		if record.Reads != 12 {
			t.Errorf("two gateways made %d attempts in a minute of the outage, want 12", record.Reads)
		}

		record.Change(0, func() { record.IsDown = false })
		probed.CatchUp(t.Context())
		wantMissing(t, "after a readiness check", probed, History)

		time.Sleep(time.Second)
		wantMissing(t, "a second after the store returned", waiting, History)
	})
}

func TestChecker_KeepsRecording(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record := &namesettest.Storage{Names: []string{History.Name}, IsFull: true}
		wantMissing(t, "on a full store", start(t, record, Parts{Unset: []Part{History}}), History)
		start(t, record, Parts{Used: []Part{Registry}})

		time.Sleep(time.Hour)
		record.Change(10*time.Second, func() { record.IsFull = false })
		wantRecorded(t, "ten seconds after the store got space", record, History.Name, Registry.Name)

		record.Change(nameset.RereadInterval, func() { record.Names = nil })
		wantRecorded(t, "a minute after the store lost its data", record, Registry.Name)
	})
}
