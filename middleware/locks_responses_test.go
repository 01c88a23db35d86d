package middleware

import (
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestTimestamp_IsUTCWithThreeDecimals(t *testing.T) {
	for nanoseconds, want := range map[int]string{
		0:           "2026-12-31T23:02:03.000Z",
		7_000_000:   "2026-12-31T23:02:03.007Z",
		500_000_000: "2026-12-31T23:02:03.500Z",
		999_999_999: "2026-12-31T23:02:03.999Z",
	} {
		if got := timestamp(time.Date(2027, 1, 1, 0, 2, 3, nanoseconds, time.FixedZone("CET", 3600))); got != want {
			t.Errorf("timestamp with %d ns: got %s, want %s", nanoseconds, got, want)
		}
	}
}

func TestTooManyLeases_NamesItsLimit(t *testing.T) {
	for leases, want := range map[int64]string{1: "holds 1 lock, ", 2: "holds 2 locks, "} {
		var r Record
		p := tooManyLeases(&r, store.Decision{Lease: lockcore.Result{Leases: leases}})
		r.setProblem(p)
		if limit := r.event().Limit; limit != "max_leases" || !strings.Contains(p.Text, want) {
			t.Errorf("got %q with the limit %q in the audit event, want %q and max_leases", p.Text, limit, want)
		}
	}
}
