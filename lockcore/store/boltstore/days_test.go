package boltstore

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestDays_AreBoundedAcrossProjects(t *testing.T) {
	var d days
	count := func(caller uuid.UUID) int64 {
		charge := ratelimit.Charge{Caller: caller, CallerDayLimit: 9}
		w, result := ratelimit.TakeCaller(ratelimit.Windows{Day: d.get(charge, storetest.T)}, charge, false, storetest.T)
		d.set(charge, w.Day)
		return result.CallerDayUsed
	}
	count(storetest.Me)
	count(storetest.Me)
	d.callers += maxDayCallers - 2 // of other projects

	last, further, known := count(storetest.Other), count(uuid.New()), count(storetest.Me)
	if last != 1 || further != 0 || known != 3 {
		t.Errorf("the last caller has the count %d, a further one %d, and a known one %d; want 1, 0 and 3", last, further, known)
	}
}
