package reload

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestMounts_StaleOnlyAfterTwoConsecutivePolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := testkit.CaptureLog(t)
		var looksStale atomic.Bool
		m := watchMounts(slog.Default(),
			func() []Source { return []Source{{"POLICY", "policy.yaml"}, {"SECRET", "secret"}} },
			func(path string) bool { return path == "policy.yaml" && looksStale.Load() })
		defer m.Close() //nolint:errcheck // never fails

		for i, poll := range []struct {
			looksStale bool
			want       int
		}{{true, 0}, {false, 0}, {true, 0}, {true, 1}, {true, 1}, {false, 0}} {
			looksStale.Store(poll.looksStale)
			sleep(interval)
			if got := m.Stale(); len(got) != poll.want {
				t.Errorf("after poll %d, %v are stale, want %d files", i+1, got, poll.want)
			}
		}

		if log.Count("mount its directory", "policy.yaml") != 1 {
			t.Errorf("the log has %q, want one line about policy.yaml", log)
		}
	})
}
