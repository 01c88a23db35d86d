package usage

import (
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/kv"
	"github.com/project-locks/gateway/internal/storage/lists"
)

func TestHeartbeat_CrashIsRememberedUntilItsMonthExpires(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		crashed := s.gateway()
		admit(crashed, billing, ada, 3)
		sleep(heartbeatInterval + time.Second)
		admit(crashed, billing, ada, 1)
		s.forget(crashed)

		m := s.gateway()
		sleep(silentAge)
		wantRequests(t, m, Query{}, 3, "Gateway g1 has crashed or can't reach the store, so its usage after 2000-01-01 00:00:30 UTC may be missing.")
		sleep(3 * time.Hour)
		s.forget(m) // the gap from this second crash ends when the next gateway starts

		fill(t, s, at("2000-02-01 00:00"), at("2001-03-01 00:00"), 10*24*time.Hour)
		january := Query{Until: at("2000-02-01 00:00")}
		for _, step := range []struct {
			at      string
			want    int64
			caveats string
		}{
			{"2000-01-08 00:00", 3, "Gateway g1 has crashed or stopped before its final write, so its usage from 2000-01-01 00:00:30 UTC to 2000-01-01 01:00"},
			{"2001-02-20 00:00", 3, "Gateway g1 has crashed"},
		} {
			time.Sleep(time.Until(at(step.at)))
			m = s.gateway()
			sleep(writeInterval)
			wantRequests(t, m, january, step.want, step.caveats)
			m.Close(t.Context())
			s.forget(m)
		}

		time.Sleep(time.Until(at("2001-04-01 00:00")))
		m = s.gateway()
		wantRequests(t, m, Query{Since: at("2000-02-01 00:00")}, 40, "")
		fill(t, s, time.Now(), time.Now().Add(time.Hour), time.Hour)
		sleep(2 * silentAge)
		if left, err := readState(t.Context(), s.lists); err != nil || len(left.heartbeats) > 2 {
			t.Errorf("after the month expired: got heartbeats %+v and error %v, want at most 2 heartbeats", left.heartbeats, err)
		}
	})
}

func TestHeartbeat_GapClearsOnceGatewayWritesItsUsage(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		full := &server{t: t, lists: s.lists, storage: s.storage}
		m, other := full.gateway(), s.gateway()
		full.setDown(true)
		admit(m, billing, ada, 5)
		sleep(writeInterval)
		wantRequests(t, other, Query{}, 0, "Gateway g1 can't write its usage, so its counts since 2000-01-01 00:00:00 UTC are still buffered")

		sleep(3 * time.Hour)
		wantRequests(t, other, Query{Since: at("2000-01-01 02:00")}, 0, "still buffered")
		full.setDown(false)
		sleep(writeInterval)
		wantRequests(t, other, Query{}, 5, "")
	})
}

func TestHeartbeat_MonthIsCompleteOnceAllGatewaysHaveWritten(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.gateway().Close(t.Context())
		time.Sleep(time.Until(at("2000-02-01 00:00")) - time.Second)
		m, other := s.gateway(), s.gateway()
		admit(other, billing, ada, 1)

		january := Query{Until: at("2000-02-01 00:00")}
		sleep(2 * time.Second)
		wantRequests(t, m, january, 0, "Gateway g3 has written its usage only up to 2000-01-31 23:59:59 UTC")
		sleep(writeInterval)
		wantRequests(t, m, january, 1, "")
	})
}

// The store is restored from a snapshot. The snapshot doesn't list the gateway that wrote the lost usage, which has
// since stopped, and the only running gateway has never written or read any totals.
func TestHeartbeat_IdleGatewayDetectsRestoreFromSnapshot(t *testing.T) {
	for name, ranThen := range map[string]bool{"snapshot taken while the gateway ran": true, "snapshot taken before the gateway started": false} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				s.serve(1)
				time.Sleep(2 * time.Hour)
				var idle *Meter
				if ranThen {
					idle = s.gateway()
				}
				snapshot, _ := s.lists.Rows(t.Context(), stateList, "")
				if !ranThen {
					idle = s.gateway()
				}
				sleep(2 * time.Minute)
				s.serve(5)

				s.rollBack(1)
				rows, _ := s.lists.Rows(t.Context(), stateList, "")
				for _, row := range rows {
					_, _ = s.lists.Swap(t.Context(), stateList, 0, []lists.Change{{Key: row.Key, Old: row.Value}})
				}
				for _, row := range snapshot {
					_ = s.lists.Put(t.Context(), stateList, row)
				}
				sleep(heartbeatInterval)
				idle.Close(t.Context())
				s.forget(idle)
				wantRequests(t, s.gateway(), Query{}, 1, "the store lost it")
			})
		})
	}
}

func TestHeartbeat_CrashLoopLeavesFewRows(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		for range maxUnfinished + 30 {
			s.forget(s.gateway())
			time.Sleep(time.Second)
		}
		sleep(silentAge)
		m := s.gateway()
		sleep(writeInterval)

		wantRequests(t, m, Query{}, 0, "A gateway has crashed or stopped before its final write, so its usage from 2000-01-01 00:00:00 UTC")
		if left, err := readState(t.Context(), s.lists); err != nil || len(left.heartbeats) != maxUnfinished+1 {
			t.Errorf("after a crash loop: got %d heartbeats and error %v, want %d heartbeats", len(left.heartbeats), err, maxUnfinished+1)
		}
	})
}

func TestMeter_DoesNotResendAfterWeekLongOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		admit(m, billing, ada, 5)
		sleep(writeInterval)
		s.setDown(true)
		s.forget(m) // stop its ticks so that simulating a week is fast
		time.Sleep(WriterAge + time.Hour)
		s.setDown(false)
		fill(t, s, time.Now(), time.Now().Add(time.Hour), time.Hour) // a new writer makes the store forget the old ones

		wantRequests(t, m, Query{}, 6, "the store lost it")
	})
}

func TestGaps_AreMergedBeyondLimit(t *testing.T) {
	in := lists.InMemory()
	for day := range maxGaps + 2 {
		from := newYear.AddDate(0, 0, day)
		if err := (Gap{Cause: causeLost, From: from, Until: from}).store(t.Context(), in); err != nil {
			t.Fatal(err)
		}
	}
	all, err := readGaps(t.Context(), in)
	all = joinOverlapping(all)
	if last := all[len(all)-1]; err != nil || len(all) != maxGaps+1 || last.Until.Sub(last.From) != 24*time.Hour {
		t.Errorf("got %d gaps ending with %+v and error %v, want %d gaps, the last one 24 hours long", len(all), last, err, maxGaps+1)
	}
}

func TestRead_SaysWhenCountingBegan(t *testing.T) {
	for name, c := range map[string]struct {
		before  func(*testing.T, *server)
		want    int64
		caveats string
	}{
		"a new store": {func(*testing.T, *server) {}, 0, "Counting began at 2000-01-20 12:30:00 UTC"},
		"after a check": {func(t *testing.T, s *server) {
			if err := Check(t.Context(), Location{s, s.lists}); err != nil {
				t.Fatal(err)
			}
		}, 0, "Counting began at 2000-01-20 12:30:00 UTC"},
		"days written by an older release": {func(t *testing.T, s *server) {
			fill(t, s, at("2000-01-10 09:00"), at("2000-01-12 00:00"), 24*time.Hour)
		}, 2, "Counting began at 2000-01-10 00:00:00 UTC"},
		"older release with its first day deleted": {func(t *testing.T, s *server) {
			fill(t, s, at("2000-01-10 09:00"), at("2000-01-12 00:00"), 24*time.Hour)
			_ = s.Remove(t.Context(), Day.At(at("2000-01-10 09:00")))
		}, 2, ""},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				c.before(t, s)
				time.Sleep(time.Until(at("2000-01-20 12:30")))
				s.gateway().Close(t.Context())
				time.Sleep(time.Hour)
				m := s.gateway()
				wantRequests(t, m, Query{}, c.want, c.caveats)
				wantRequests(t, m, Query{Since: at("2000-01-20 13:00")}, 0, "")
			})
		})
	}
}

func TestRead_DetectsDeletedTotals(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		fill(t, s, newYear, at("2000-01-04 00:00"), 24*time.Hour)
		time.Sleep(time.Until(at("2000-01-20 00:00")))
		m := s.gateway()

		month := Month.At(newYear)
		db := s.storage.(localStorage).db //nolint:errcheck,forcetypeassert // InMemory returns a localStorage
		_ = db.Update(func(tx kv.Tx) { tx.Drop(sumsBucket(month)) })
		wantRequests(t, m, Query{}, 0, "The rows don't add up to the stored totals")
		wantRequests(t, m, Query{Project: billing, Verify: true}, 0, "The rows don't add up to the stored totals")
		wantRequests(t, m, Query{Project: billing, Verify: true, By: ByDay}, 3, "")
		wantRequests(t, m, Query{Project: uuid.Max, Verify: true, By: ByDay}, 0, "")

		_ = s.Remove(t.Context(), month)
		_ = s.Remove(t.Context(), Day.At(at("2000-01-02 00:00")))
		sleep(2 * writeInterval)
		sleep(idleInterval)
		wantRequests(t, s.gateway(), Query{}, 0, "Some usage from 2000-01-02 00:00:00 UTC to 2000-01-02 23:59:59 UTC is missing")
	})
}

func TestUnavailable_AfterTenSecondsOfFailures(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.allowed.PerDay.Requests = 1000
		m := s.gateway()
		serve := func(when string, want error) {
			t.Helper()
			admit(m, billing, ada, 1)
			sleep(writeInterval)
			if err := m.Unavailable(); !errors.Is(err, want) {
				t.Errorf("%s: Unavailable = %v, want %v", when, err, want)
			}
		}

		serve("at first", nil)
		s.setDown(true)
		serve("after one failure", nil)
		serve("after 10 s", errStoreDown)
		if err := s.gateway().Unavailable(); !errors.Is(err, errStoreDown) {
			t.Errorf("gateway started during the outage: Unavailable = %v, want %v", err, errStoreDown)
		}
		s.setDown(false)
		serve("afterwards", nil)

		s.set(func() { s.full = true })
		serve("after one failed write", nil)
		serve("while only reads work", errStoreDown)
	})
}
