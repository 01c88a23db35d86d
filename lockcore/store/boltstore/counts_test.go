package boltstore

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func chargeWith(limit ratelimit.Limit) ratelimit.Charge {
	return ratelimit.Charge{Project: uuid.Max, Counter: ratelimit.Requests, Caller: locktest.Me, Limits: ratelimit.NewLimits(limit)}
}

var (
	hourly = chargeWith(ratelimit.Limit{Period: time.Hour, Max: 5})

	// longLimits each allow 5 requests.
	longLimits = map[string]ratelimit.Charge{
		"the project's hour": hourly,
		"a route's day":      chargeWith(ratelimit.Limit{ID: locktest.Other, Period: ratelimit.DayLength, Max: 5}),
		"a caller's 90s":     chargeWith(ratelimit.Limit{Scope: ratelimit.PerCaller, ID: locktest.Other, Period: 90 * time.Second, Max: 5}),
		"a caller's day":     {Project: uuid.Max, Counter: ratelimit.Requests, Caller: locktest.Me, CallerDayLimit: 5},
	}
)

// openInBubble opens a store on a synctest bubble's clock, which starts at midnight.
func openInBubble(t *testing.T, path string) *boltStore {
	t.Helper()
	s, err := open(path, store.Options{Released: ignore, Logger: slog.Default()}, time.Now, stopwatch())
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func wantAdmitted(t *testing.T, s *boltStore, name string, charge ratelimit.Charge, sent, want int) {
	t.Helper()
	got := 0
	for range sent {
		d, err := s.Decide(t.Context(), charge, lockcore.Command{})
		must(t, err)
		if d.Quota.Admitted {
			got++
		}
	}
	if got != want {
		t.Errorf("%s: %d of %d requests were admitted, want %d", name, got, sent, want)
	}
}

func TestCounts_SurviveARestart(t *testing.T) {
	for name, restart := range map[string]func(*testing.T, *boltStore) *boltStore{
		"stop": func(t *testing.T, s *boltStore) *boltStore {
			path := s.db.Path()
			must(t, s.Close())
			return openInBubble(t, path)
		},
		"crash five seconds later": func(t *testing.T, s *boltStore) *boltStore {
			time.Sleep(5 * time.Second)
			synctest.Wait()
			path := filepath.Join(t.TempDir(), "locks.db")
			must(t, os.WriteFile(path, readFile(t, s.db.Path()), 0o600))
			must(t, os.WriteFile(path+countsSuffix, readFile(t, s.db.Path()+countsSuffix), 0o600))
			return openInBubble(t, path)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := openInBubble(t, filepath.Join(t.TempDir(), "locks.db"))
				for range 2 {
					for limit, charge := range longLimits {
						wantAdmitted(t, s, limit, charge, 2, 2)
					}
					s = restart(t, s)
				}

				for limit, charge := range longLimits {
					wantAdmitted(t, s, limit+", after 4 requests", charge, 5, 1)
				}
				if s.quotas.periods.callers != 1 || s.quotas.days.callers != 1 {
					t.Errorf("got %d callers in periods and %d in days, want 1 in each", s.quotas.periods.callers, s.quotas.days.callers)
				}
			})
		})
	}
}

func TestCounts_EndWithTheirWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "locks.db")
		s := openInBubble(t, path)
		for limit, charge := range longLimits {
			wantAdmitted(t, s, limit, charge, 5, 5)
		}
		must(t, s.Close())

		time.Sleep(ratelimit.DayLength)
		s = openInBubble(t, path)
		for limit, charge := range longLimits {
			wantAdmitted(t, s, limit+", a day later", charge, 6, 5)
		}

		time.Sleep(5 * time.Second)
		synctest.Wait()
		must(t, s.counts.db.View(func(tx *bbolt.Tx) error {
			if got := tx.Bucket(countsBucket).Stats().KeyN; got != len(longLimits) {
				t.Errorf("the file has %d counters, want only today's %d", got, len(longLimits))
			}
			return nil
		}))
	})
}

func TestCounts_AreSavedAfterAFault(t *testing.T) {
	for name, damage := range map[string]func(path string) error{
		"damaged file":    func(path string) error { return os.WriteFile(path, make([]byte, 1<<16), 0o600) },
		"unwritable file": func(path string) error { return os.Mkdir(path, 0o700) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), "locks.db")
				must(t, damage(path+countsSuffix))
				s := openInBubble(t, path)
				wantAdmitted(t, s, "during the fault", hourly, 3, 3)

				time.Sleep(5 * time.Second)
				if info, err := os.Stat(path + countsSuffix); err == nil && info.IsDir() {
					must(t, os.Remove(path+countsSuffix))
				}
				must(t, s.Close())
				wantAdmitted(t, openInBubble(t, path), "after a restart", hourly, 5, 2)
			})
		})
	}
}

func TestCounts_DamageToTheOpenFileDoesNotStopTheStore(t *testing.T) {
	metaPages := 2 * os.Getpagesize()
	for name, damage := range map[string]func(content []byte) []byte{
		"emptied":     func([]byte) []byte { return nil },
		"truncated":   func(content []byte) []byte { return content[:metaPages] },
		"overwritten": func(content []byte) []byte { clear(content[metaPages:]); return content },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				path := filepath.Join(t.TempDir(), "locks.db")
				s := openInBubble(t, path)
				wantAdmitted(t, s, "before the damage", hourly, 1, 1)
				time.Sleep(5 * time.Second)
				must(t, os.WriteFile(path+countsSuffix, damage(readFile(t, path+countsSuffix)), 0o600))

				for range 2 {
					wantAdmitted(t, s, "after the damage", hourly, 2, 2)
					time.Sleep(5 * time.Second)
				}
				wantAdmitted(t, s, "over the limit", hourly, 1, 0)
				must(t, s.Close())

				s = openInBubble(t, path)
				wantAdmitted(t, s, "after a restart", hourly, 3, 3)
				must(t, s.Close())
				wantAdmitted(t, openInBubble(t, path), "after another restart", hourly, 5, 2)
			})
		})
	}
}

// A small bucket is stored inline: its name is followed by a 16-byte header and then by its only page.
func TestCounts_ADamagedInlinePageDoesNotBlockTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "locks.db")
		s := openInBubble(t, path)
		wantAdmitted(t, s, "before the damage", hourly, 3, 3)
		must(t, s.Close())

		content := readFile(t, path+countsSuffix)
		_, bucket, _ := bytes.Cut(content, countsBucket)
		clear(bucket[:64])
		must(t, os.WriteFile(path+countsSuffix, content, 0o600))

		wantAdmitted(t, openInBubble(t, path), "after a restart", hourly, 6, 5)
	})
}
