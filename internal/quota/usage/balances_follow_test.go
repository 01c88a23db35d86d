package usage

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// usagetest.RunFollowing tests a real change log. These tests cover the timings and sizes that it can't reach.

// quietLog is a ChangeLog that reports no changes. A test can make it hang or report a gap.
type quietLog struct {
	*remote
	hasGap, hangs atomic.Bool
	allowed       atomic.Pointer[Allowance] // for every project
}

func (l *quietLog) Changes(ctx context.Context, day Period, _ Cursor) (Changes, error) {
	if l.hangs.Load() {
		<-ctx.Done()
	}
	return Changes{Next: Cursor{Day: day}, IsComplete: !l.hasGap.Swap(false)}, ctx.Err()
}

var tenADay = Allowance{PerDay: Amount{Requests: 10}}

// follower returns a Meter that has finished its first scan.
func (s *server) follower(allowed Allowance) (*Meter, *quietLog) {
	l := &quietLog{remote: &remote{server: s}}
	l.allowed.Store(&allowed)
	m := Start(Config{
		Storage: l, Lists: s.lists, Logger: slog.New(slog.DiscardHandler), HasLimits: func() bool { return true },
		Allowed: func(uuid.UUID) Allowance { return *l.allowed.Load() }, PolicyVersion: func() any { return l.allowed.Load() },
	})
	s.t.Cleanup(func() { m.Close(s.t.Context()) })
	sleep(2 * scanTime)
	return m, l
}

func wantNear(t *testing.T, when string, m *Meter, want int) {
	t.Helper()
	if got := len(m.NearLimits()); got != want {
		t.Errorf("%s, %d projects are near their limits, want %d", when, got, want)
	}
}

func TestFollow_HangingLogDoesNotDelayBalancesInUse(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.useElsewhere(4)
		m, log := s.follower(tenADay)
		log.hangs.Store(true)
		s.useElsewhere(6)

		m.Balance(billing, 0)
		sleep(writeInterval + maxScanWait + roundTrip)
		wantToday(t, "a tick after a request", m, 10)
	})
}

func TestFollow_GapDuringAScanNeedsAnotherScan(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m, log := s.follower(tenADay)
		log.hasGap.Store(true)
		sleep(writeInterval)

		s.useElsewhere(10)
		log.hasGap.Store(true)
		sleep(3 * scanTime)
		wantNear(t, "after a write that both the log and the running scan missed", m, 1)
	})
}

func TestFollow_LowersBalanceEvenIfWriteOverlapsScan(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.useElsewhere(10)
		m, log := s.follower(tenADay)
		sleep(replayWindow)
		s.rollBack(1)
		log.hasGap.Store(true)
		sleep(writeInterval)

		admit(m, shop, ada, 1) // its write overlaps the scan
		sleep(2 * scanTime)
		wantNear(t, "after the usage was lost", m, 0)
	})
}

func TestFollow_ClearsReadErrorWhileIdle(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.useElsewhere(4)
		m, _ := s.follower(tenADay)
		m.reader.noteDirectRead(t.Context(), errStoreDown)

		sleep(2 * scanTime)
		if err := m.ReadErr(); err != nil {
			t.Errorf("a minute after one failed read, an idle gateway reports %q, want no problem", err)
		}
	})
}

func TestReview_LoadsBalancesForNewQuotasWithoutRequests(t *testing.T) {
	for name, c := range map[string]struct {
		projects  int
		readsHang bool
		within    time.Duration
	}{
		"a few":          {3, false, writeInterval + time.Second},
		"after an error": {3, true, 2 * scanTime},
		"many":           {projectsPerTick + 1, false, 2 * scanTime},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				var entries []Entry
				for range c.projects {
					entries = append(entries, Entry{Project: uuid.New(), Sums: Sums{Counts: Counts{Requests: 10}}})
				}
				if err := (&copyWriter{Storage: s, name: uuid.NewString()}).add(t.Context(), Day.At(time.Now()), entries); err != nil {
					t.Fatal(err)
				}

				m, log := s.follower(Allowance{})
				log.directReadsHang.Store(c.readsHang)
				log.allowed.Store(&tenADay)
				if err := m.Load(entries[0].Project); err != nil {
					t.Errorf("right after the change, Load returned %v, want no error", err)
				}
				sleep(c.within)
				wantNear(t, "after the first quota was set", m, c.projects)
			})
		})
	}
}

func TestFollow_KeepsABalanceCurrentWhileItsQuotaIsLifted(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.useElsewhere(4)
		m, log := s.follower(tenADay)
		log.allowed.Store(&Allowance{})
		s.useElsewhere(6)
		log.hasGap.Store(true)
		sleep(2 * scanTime)

		log.allowed.Store(&tenADay)
		wantToday(t, "right after the quota was restored", m, 10)
	})
}

func TestBalance_StaleReadStillAddsEarlierDaysOfBillingMonth(t *testing.T) {
	b := balance{billingDay: 15, Balance: Balance{Today: Amount{Requests: 10}, ThisBillingMonth: Amount{Requests: 10}}}
	b.raiseTo(Totals{Day: Amount{Requests: 4}, Month: Amount{Requests: 84}})
	if b.ThisBillingMonth.Requests != 90 {
		t.Errorf("with 10 requests today and 80 read for earlier days, the month has %d, want 90", b.ThisBillingMonth.Requests)
	}
}

func TestFollow_WarnsOnceAboutAMissingPermission(t *testing.T) {
	log := &testkit.Log{}
	br := &balanceReader{config: Config{Logger: slog.New(slog.NewTextHandler(log, nil))}}
	for _, err := range []error{errStoreDown, ErrLogForbidden, ErrLogForbidden} {
		br.logFollowError(err)
	}

	if log.Count("WARN") != 1 || log.Count(ErrLogForbidden.Error()) != 1 {
		t.Errorf("after an outage and two refusals, want one warning about the permission:\n%s", log)
	}
}
