package history_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
)

// serverWithDays is a server on which deleting daily usage data frees space.
type serverWithDays struct {
	*server
	dayEvictions int
}

func (s *serverWithDays) EvictDays(context.Context, *slog.Logger) (bool, error) {
	s.dayEvictions++
	return true, nil
}

// Daily usage data has nearly filled a server that doesn't report its capacity. Halving the history ends each shortage,
// but the history grows back, and each new shortage makes lock requests fail.
func TestShortage_EvictsDailyUsageWhenRecurring(t *testing.T) {
	for name, c := range map[string]struct {
		size, spare int64
		want        []int // cumulative EvictDays calls after each shortage
	}{
		"default history": {4 << 20, history.Unlimited, []int{0, 1, 2}},
		"small history":   {1 << 20, history.Unlimited, []int{0, 1, 2}},
		"large history":   {8 << 20, history.Unlimited, []int{0, 0, 1}},
		"known limit":     {1 << 20, 1 << 30, []int{0, 0, 0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &serverWithDays{server: newServer(c.size)}
			s.space.Spare = c.spare
			h := history.New(s, audit.Retention{})

			for i, want := range c.want {
				s.fill(t, h, audit.Renewal)
				s.space.Full = true
				for range 2 { // several writes can see the same shortage
					_ = h.Append(t.Context(), nil)
				}
				s.space.Full = false
				time.Sleep(2 * time.Minute)

				if s.dayEvictions != want {
					t.Errorf("%s, shortage %d: daily usage was evicted %d times, want %d", name, i+1, s.dayEvictions, want)
				}
			}
		})
	}
}
