package quota

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/creditbucket"
)

func TestLevelCounts_LimitCallerBucketsPerProject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var limiter Limiter
		isCounted := func(project uuid.UUID, field string, caller int) bool {
			all := limits{{Limit: limitdef.Of(field), scopeID: uuid.NewMD5(uuid.Nil, []byte(strconv.Itoa(caller))), allowed: 60, need: 2}}
			limiter.hold(project, all).take(all, true)
			return all[0].includesRequest
		}

		const field = "caller_credits_per_minute"
		for caller := range creditbucket.MaxCallers {
			if !isCounted(uuid.Max, field, caller) {
				t.Fatalf("caller %d got no bucket", caller+1)
			}
		}

		const late = creditbucket.MaxCallers
		if isCounted(uuid.Max, field, late) {
			t.Error("a caller beyond the bound got a bucket")
		}
		if !isCounted(uuid.Max, field, 0) || !isCounted(uuid.Max, "credits_per_minute", late) || !isCounted(uuid.Nil, field, late) {
			t.Error("a known caller, the project itself, or another project's caller wasn't counted")
		}

		time.Sleep(2 * time.Second)
		counts := &limiter.levels
		if !isCounted(uuid.Max, field, late) || len(counts.buckets) != 2 {
			t.Errorf("after most buckets have refilled, there are %d, want the known caller's and the new one's", len(counts.buckets))
		}
	})
}

func TestPermitWaiters_LimitAppliesAcrossAllCounters(t *testing.T) {
	var waiters permitWaiters
	for i := range maxWaiting {
		waiters.enter(levelKey{id: uuid.UUID{byte(i)}})
	}

	other := levelKey{project: uuid.Max}
	if waiters.enter(other) {
		t.Errorf("a request was allowed to wait with %d already waiting, want it refused", maxWaiting)
	}
	waiters.leave(levelKey{})
	if !waiters.enter(other) || len(waiters.byCount) != maxWaiting {
		t.Errorf("after one waiter left: got waiters for %d counters, want a new request accepted and waiters for %d", len(waiters.byCount), maxWaiting)
	}
}
