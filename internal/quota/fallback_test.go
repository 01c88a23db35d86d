package quota

import (
	"encoding/binary"
	"testing"
	"testing/synctest"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/ratelimit"
)

func TestFallback_ManyCallersEvictOnlyCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // stops the clock, so that the minute can't end
		k := check{limiter: &Limiter{}, Request: Request{Caller: &auth.Principal{Project: uuid.Max}}}
		ofProject := limits{}.with(&projectMinute[ratelimit.Requests], inProject, 1, 1)
		if err := k.countInFallback(ofProject, everyLimit); err != nil {
			t.Fatalf("the project's first request was refused: %v", err)
		}

		ofCaller := limits{}.with(&callerMinute, inCaller, 1, 1)
		for caller := range uint64(maxFallbackCounts + 10) {
			binary.BigEndian.PutUint64(k.callerID[:], caller+1)
			if k.countInFallback(ofCaller, everyLimit) != nil {
				t.Fatalf("the first request of caller %d was refused", caller)
			}
		}

		if got := k.limiter.fallback.perCaller.Len(); got != maxFallbackCounts {
			t.Errorf("got %d per-caller counters, want %d", got, maxFallbackCounts)
		}
		if k.countInFallback(ofProject, everyLimit) == nil {
			t.Error("the project's second request was admitted, want it refused by a limit of 1")
		}
	})
}
