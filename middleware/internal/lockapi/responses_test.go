package lockapi

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
)

func TestTooManyLeases_NamesItsLimit(t *testing.T) {
	for leases, want := range map[int64]string{1: "holds 1 lock, ", 2: "holds 2 locks, "} {
		var r request.Record
		p := tooManyLeases(&r, store.Decision{Lease: lockcore.Result{Leases: leases}})
		r.SetErrorResponse(p)
		if limit := r.MainEvent().Limit; limit != "max_leases" || !strings.Contains(p.Text, want) {
			t.Errorf("got %q with the limit %q in the audit event, want %q and max_leases", p.Text, limit, want)
		}
	}
}
