package redisstore

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/released"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var fixtureCharge = ratelimit.Charge{Project: uuid.MustParse("6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"), Limit: 600}

// openFixture returns a store loaded with records from a released version. Its clock is set to a minute after they were
// written, when only report:1 to report:3 remain of the five leases.
func openFixture(t *testing.T, name string) *redisStore {
	t.Helper()
	var fixture struct{ Commands [][]any }
	must(t, json.Unmarshal(released.Read(t, name, "commands.json"), &fixture))
	server := redistest.Start(t)
	client := server.Client(t)
	for _, command := range fixture.Commands {
		must(t, client.Do(t.Context(), command...).Err())
	}
	s := openStore(t, server.URL())
	s.setNow(locktest.T.Add(time.Minute))
	return s
}

func TestReleasedFormats_LoadIntact(t *testing.T) {
	t.Parallel()
	for name, holder := range map[string]string{"0.1.0": "", "0.2.0": "cron-3 pid 4711"} {
		t.Run(name, func(t *testing.T) {
			s := openFixture(t, name)
			must(t, ping(s))
			var want []store.Lock
			for i, ttl := range []time.Duration{time.Hour, 2 * time.Hour, lockcore.MaxTTL} {
				want = append(want, store.Lock{Key: fmt.Sprint("report:", i+1), Result: lockcore.Result{
					Verdict: lockcore.Observed, FencingToken: locktest.T.UnixMicro() + int64(i),
					AcquiredAt: locktest.T, ExpiresAt: locktest.T.Add(ttl), Holder: holder,
				}})
			}
			if got := decide(t, s, fixtureCharge, lockcore.Command{Op: lockcore.List, Limit: 10}).Page.Locks; !slices.Equal(got, want) {
				t.Errorf("listed %+v, want %+v", got, want)
			}
			for _, c := range []struct {
				command lockcore.Command
				want    lockcore.Verdict
			}{
				{lockcore.Command{Op: lockcore.Acquire, Key: "new", Owner: locktest.Other, MaxLeases: 3}, lockcore.LimitReached},
				{lockcore.Command{Op: lockcore.Acquire, Key: "report:1", Owner: locktest.Other}, lockcore.LockHeld},
				{lockcore.Command{Op: lockcore.Renew, Key: "report:1", Owner: locktest.Me}, lockcore.Extended},
				{lockcore.Command{Op: lockcore.Release, Key: "report:2", Owner: locktest.Me}, lockcore.Released},
				{lockcore.Command{Op: lockcore.Acquire, Key: "expired", Owner: locktest.Other, MaxLeases: 3}, lockcore.TakenOver},
			} {
				c.command.TTL = time.Minute
				if got := decide(t, s, fixtureCharge, c.command).Lease; got.Verdict != c.want {
					t.Errorf("%v of %s: got %+v, want %v", c.command.Op, c.command.Key, got, c.want)
				}
			}
		})
	}
}

func TestReleasedFormats_FreeAllKeepsFencingCounter(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"0.1.0", "0.2.0"} {
		s := openFixture(t, name)
		if freed, err := s.FreeAll(t.Context(), fixtureCharge.Project); freed != 3 || err != nil {
			t.Errorf("%s: freed %d locks, %v; want 3", name, freed, err)
		}
		s.setNow(locktest.T) // so that the next token comes from the record
		got := decide(t, s, fixtureCharge, lockcore.Command{Op: lockcore.Acquire, Key: "report:3", Owner: locktest.Other, TTL: time.Minute}).Lease
		if got.Verdict != lockcore.Granted || got.FencingToken != locktest.T.UnixMicro()+5 {
			t.Errorf("%s: acquire after FreeAll: got %+v, want a lease with the sixth fencing token", name, got)
		}
	}
}

// openRelease returns a store loaded from a release's append-only file, with its clock set to the time of the last
// acquire.
func openRelease(t *testing.T, release string) *redisStore {
	t.Helper()
	server := redistest.Start(t)
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Addr)
	must(t, err)
	defer conn.Close() //nolint:errcheck // read to EOF below
	_, err = conn.Write(append(released.Read(t, release, "appendonly.aof"), "QUIT\r\n"...))
	must(t, err)
	if replies, err := io.ReadAll(conn); err != nil || bytes.Contains(replies, []byte("\n-")) {
		t.Fatalf("replaying the commands: %s, %v", replies, err)
	}

	s := openStore(t, server.URL())
	s.setNow(released.Responses(t, release).End)
	testkit.Eventually(t, "the store is ready", func() bool { return ping(s) == nil })
	return s
}

func TestReleasedKeys_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithHistory) {
		t.Run(release, func(t *testing.T) {
			s := openRelease(t, release)
			released.Responses(t, release).WantLeases(t, s)
			released.WantHistory(t, release, s)
		})
	}
}

func TestReleasedWaitQueueAndRecords_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithRecords) {
		t.Run(release, func(t *testing.T) {
			s := openRelease(t, release)
			released.WantLine(t, release, s)
			released.WantRecords(t, release, s)
		})
	}
}

func TestReleasedDailyCounters_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithDays) {
		t.Run(release, func(t *testing.T) { released.WantDays(t, release, openRelease(t, release)) })
	}
}

func TestReleasedWindowsAndTotals_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithWindows) {
		t.Run(release, func(t *testing.T) {
			s := openRelease(t, release)
			released.WantWindows(t, release, s)
			released.WantTotals(t, release, s)
		})
	}
}

func TestReleasedLevels_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithLevels) {
		t.Run(release, func(t *testing.T) { released.WantLevels(t, release, openRelease(t, release)) })
	}
}

func TestReleasedUsageChanges_LoadIntact(t *testing.T) {
	t.Parallel()
	for _, release := range released.Since(released.FirstWithChanges) {
		t.Run(release, func(t *testing.T) { released.WantChanges(t, release, openRelease(t, release)) })
	}
}
