package redisstore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// startSteadySentinels starts sentinels that don't fail over when a busy machine delays the primary.
func startSteadySentinels(t *testing.T) *redistest.Sentinels {
	t.Helper()
	servers := redistest.StartSentinels(t)
	setDownAfter(t, servers, 30*time.Second)
	return servers
}

func setDownAfter(t *testing.T, servers *redistest.Sentinels, silence time.Duration) {
	t.Helper()
	for _, sentinel := range servers.Watch {
		do(t, sentinel, fmt.Sprint("sentinel set locks down-after-milliseconds ", silence.Milliseconds()))
	}
}

func TestSentinel_LoginErrorNamesPasswordOption(t *testing.T) {
	t.Parallel()
	servers := startSteadySentinels(t)
	for _, sentinel := range servers.Watch {
		do(t, sentinel, "acl setuser default >right")
	}

	for _, login := range []string{"", "&sentinel_password=wrong", "&sentinel_username=gateway&sentinel_password=wrong"} {
		s, err := open(Config{URL: servers.URL() + login, Mode: Sentinel}, store.Options{Timeout: timeout})
		must(t, err)
		wantText(t, ping(s), "set sentinel_password")
		must(t, s.Close())
	}
}

func TestSentinel_FailsOver(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fail    func(*testing.T, *redistest.Server)
		timeout time.Duration
	}{
		"killed": {func(_ *testing.T, s *redistest.Server) { s.Kill() }, timeout},
		"frozen": {func(t *testing.T, s *redistest.Server) { s.Signal(t, syscall.SIGSTOP) }, shortTimeout},
	} {
		t.Run("primary "+name, func(t *testing.T) {
			t.Parallel()
			servers := startSteadySentinels(t)
			s := openWith(t, servers.URL(), Sentinel, test.timeout) // use the real clock, since the replica may lack the last fencing token
			load := startLoad(t, newCaller(t, s), newCaller(t, s))
			load.settle(t)
			test.fail(t, servers.Primary)
			setDownAfter(t, servers, 500*time.Millisecond)
			load.waitForFailure(t)
			waitForPrimary(t, servers.Replica)
			load.settle(t)
			load.end()
			must(t, ping(s))
		})
	}
}

func TestSentinel_NotNeededOncePrimaryIsKnown(t *testing.T) {
	t.Parallel()
	for name, outage := range map[string]struct {
		begin, end func(*testing.T, *redistest.Server)
	}{
		"killed": {
			func(_ *testing.T, s *redistest.Server) { s.Kill() },
			func(t *testing.T, s *redistest.Server) { s.Restart(t) },
		},
		"frozen": {
			func(t *testing.T, s *redistest.Server) { s.Signal(t, syscall.SIGSTOP) },
			func(t *testing.T, s *redistest.Server) { s.Signal(t, syscall.SIGCONT) },
		},
	} {
		t.Run("sentinels "+name, func(t *testing.T) {
			t.Parallel()
			servers := startSteadySentinels(t)
			client := servers.Primary.Client(t)
			connected := newCaller(t, openWithStoppedClock(t, servers.URL(), Sentinel, timeout))
			connected.mustDecide(lockcore.Acquire, "key")
			for _, sentinel := range servers.Watch {
				outage.begin(t, sentinel)
			}
			connected.mustDecide(lockcore.Renew, "key")

			late := newCaller(t, openWithStoppedClock(t, servers.URL(), Sentinel, shortTimeout))
			if d, err := late.call(lockcore.Acquire, "key"); !errors.Is(err, store.ErrNotApplied) {
				t.Errorf("acquire without a known primary: got %+v and error %v, want ErrNotApplied", d, err)
			}
			for _, sentinel := range servers.Watch {
				outage.end(t, sentinel)
			}
			late.recovers()
			for _, c := range []*caller{connected, late} {
				if applied := c.applied(client); applied != 0 {
					t.Errorf("%d failed calls were applied, want none", applied)
				}
			}
		})
	}
}

// A single dial must last long enough to get past a frozen sentinel, because the next dial would start with the same
// sentinel again.
func TestSentinel_SingleDialSkipsFrozenSentinel(t *testing.T) {
	t.Parallel()
	servers := startSteadySentinels(t)
	url := servers.Watch[0].URL() + "?master_name=locks" // the client discovers the other sentinels through this one
	s := openAt(t, Config{URL: url, Mode: Sentinel, Recovery: NoRecovery}, shortTimeout, io.Discard)
	newCaller(t, s).recovers()
	servers.Watch[0].Signal(t, syscall.SIGSTOP)
	do(t, servers.Primary, "client kill type normal")
	must(t, s.client.Ping(t.Context()).Err())
}

// TestSentinel_UpgradeRecipeLosesNothing runs the commands from docs/redis-failover.md under load, without recovery.
func TestSentinel_UpgradeRecipeLosesNothing(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/redis-failover.md")
	must(t, err)
	servers := startSteadySentinels(t)
	s := openAt(t, Config{URL: servers.URL(), Mode: Sentinel, Recovery: NoRecovery}, timeout, io.Discard)
	all, promoted := hundredHolders(t, s), servers.Replica.Client(t)
	do(t, servers.Primary, "set caught-up yes")
	testkit.Eventually(t, "the replica has caught up", func() bool { return promoted.Exists(t.Context(), "caught-up").Val() == 1 })
	hosts := map[string]*redistest.Server{"PRIMARY": servers.Primary, "SENTINEL": servers.Watch[0]}
	for _, step := range regexp.MustCompile(`(?m)^ *redis-cli -h (PRIMARY|SENTINEL) -p \d+ (.*)`).FindAllStringSubmatch(string(page), -1) {
		do(t, hosts[step[1]], step[2])
	}
	testkit.Eventually(t, "the new primary grants locks", func() bool {
		w := newWorker(uuid.New())
		if w.lease, err = w.try(s, lockcore.Acquire); err == nil {
			all = append(all, w)
		}
		return err == nil && strings.Contains(promoted.Info(t.Context(), "commandstats").Val(), "cmdstat_eval:")
	})
	all.keepTheirLeases(t, s)
}
