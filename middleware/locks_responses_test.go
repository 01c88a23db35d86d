package middleware

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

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
