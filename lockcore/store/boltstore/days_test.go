package boltstore

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestDays_LimitTrackedCallersAcrossProjects(t *testing.T) {
	var d days
	count := func(caller uuid.UUID) int64 {
		charge := ratelimit.Charge{Caller: caller, CallerDayLimit: 9}
		w, result := ratelimit.TakeCaller(ratelimit.Windows{Day: d.get(charge, locktest.T)}, charge, false, locktest.T)
		d.set(charge, w.Day)
		return result.CallerDayUsed
	}
	count(locktest.Me)
	count(locktest.Me)
	d.callers += maxDayCallers - 2 // simulate other projects' callers, leaving space for one more

	last, extra, known := count(locktest.Other), count(uuid.New()), count(locktest.Me)
	if last != 1 || extra != 0 || known != 3 {
		t.Errorf("got count %d for the last caller that fits, %d for an extra one and %d for a known one; want 1, 0 and 3", last, extra, known)
	}
}
