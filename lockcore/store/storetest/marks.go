package storetest

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var markTests = []test{
	{"a release writes the mark, and the next acquire reads it", testMarkWritten},
	{"only the holder writes the mark", testMarkNeedsLease},
	{"a repeated release changes no mark", testMarkRepeated},
	{"a mark replaces an earlier one, but not a later one", testMarkReplaced},
	{"no limit refuses a mark", testMarkAtLimits},
}

const markHolder = "cron-2 (started 2026-12-17T02:00:04.120Z)"

// job runs a command for the job "key", with a lease limit of one and a reserve of one request.
func (d *driver) job(op lockcore.Op, owner uuid.UUID, ago time.Duration) store.Decision {
	d.t.Helper()
	return d.run(ratelimit.Charge{Project: d.project, Limit: d.limit, Reserve: 1}, lockcore.Command{
		Op: op, Key: "key", Owner: owner, TTL: time.Minute, Holder: markHolder, MaxLeases: 1,
		Job: lockcore.Job{Marked: true, Period: time.Hour, Ago: ago},
	})
}

// expectMark checks that reading the mark returns want, ignoring want.Verdict.
func (d *driver) expectMark(want lockcore.Result) {
	d.t.Helper()
	want.Verdict = lockcore.Observed
	if got := d.decideKey(d.project, "key.done", lockcore.Read, uuid.Nil, 0).Lease; got != want {
		d.t.Fatalf("the mark is %+v, want %+v", got, want)
	}
}

func testMarkWritten(t *testing.T, d *driver) {
	first := d.job(lockcore.Acquire, locktest.Me, 0)
	if first.Mark != (lockcore.Result{Verdict: lockcore.Observed}) {
		t.Fatalf("before the first run: %+v", first.Mark)
	}

	d.at(55 * time.Second)
	written := d.job(lockcore.Release, locktest.Me, 50*time.Second).Mark
	want := lockcore.Result{
		Verdict: lockcore.Granted, FencingToken: d.now.UnixMicro(), Holder: markHolder,
		AcquiredAt: d.now.Truncate(time.Millisecond).Add(-50 * time.Second), ExpiresAt: d.now.Truncate(time.Millisecond).Add(time.Hour),
	}
	if written != want {
		t.Fatalf("got %+v, want %+v", written, want)
	}

	d.expectMark(want)
	if next := d.expect(lockcore.Granted, lockcore.Acquire, locktest.Other, time.Minute); next.FencingToken <= want.FencingToken || next.Leases != 2 {
		t.Errorf("the mark isn't a lease like others: the next one is %+v", next)
	}
	if got := d.job(lockcore.Acquire, locktest.Other, 0).Mark; got.FencingToken != want.FencingToken {
		t.Errorf("the acquire has read %+v", got)
	}
}

func testMarkNeedsLease(t *testing.T, d *driver) {
	tries := func(when string, owner uuid.UUID) {
		if got := d.job(lockcore.Release, owner, 0).Mark; got != (lockcore.Result{}) {
			t.Errorf("%s: got %+v", when, got)
		}
		d.expectMark(lockcore.Result{})
	}

	tries("free lock", locktest.Me)
	d.job(lockcore.Acquire, locktest.Me, 0)
	tries("another owner", locktest.Other)
	d.at(time.Minute + lockcore.Grace)
	tries("expired lease", locktest.Me)
}

func testMarkRepeated(t *testing.T, d *driver) {
	d.job(lockcore.Acquire, locktest.Me, 0)
	written := d.job(lockcore.Release, locktest.Me, 0).Mark

	d.at(time.Second)
	for _, want := range []lockcore.Verdict{lockcore.Released, lockcore.OwnershipLost} {
		got := d.job(lockcore.Release, locktest.Me, 0)
		if got.Lease.Verdict != want || got.Mark.Verdict != lockcore.Observed || got.Mark.FencingToken != written.FencingToken {
			t.Errorf("got %+v, want %v and the same mark", got, want)
		}
		if got := d.job(lockcore.Release, uuid.New(), 0).Mark; got.Held() {
			t.Errorf("another lock token gets the confirmation %+v", got)
		}
		d.expectMark(written)
		d.decide(lockcore.Acquire, locktest.Other, time.Minute)
	}
}

func testMarkReplaced(t *testing.T, d *driver) {
	d.decideKey(d.project, "key.done", lockcore.Acquire, locktest.Other, lockcore.MaxTTL)
	d.at(10 * time.Second)
	d.decide(lockcore.Acquire, locktest.Me, time.Minute)
	written := d.job(lockcore.Release, locktest.Me, 0).Mark
	if written.Verdict != lockcore.Granted {
		t.Fatalf("got %+v", written)
	}

	d.decide(lockcore.Acquire, locktest.Other, time.Minute)
	if got := d.job(lockcore.Release, locktest.Other, time.Second).Mark; got.Verdict != lockcore.Observed {
		t.Errorf("after an earlier run: %+v", got)
	}
	d.expectMark(written)
}

func testMarkAtLimits(t *testing.T, d *driver) {
	d.limit = 1
	d.job(lockcore.Acquire, locktest.Me, 0)
	if got := d.job(lockcore.Release, locktest.Me, 0); got.Mark.Verdict != lockcore.Granted {
		t.Fatalf("over the quota, and with the last lease: %+v", got)
	}

	d.limit = 100
	if got := d.job(lockcore.Acquire, locktest.Other, 0); got.Lease.Verdict != lockcore.LimitReached || got.Lease.Leases != 1 || !got.Mark.Held() {
		t.Errorf("a standby gets %+v, want a refusal with the mark", got)
	}
}
