package admission

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

func TestRequireLock_DoesNotAllocateForAFixedName(t *testing.T) {
	var c fasthttp.RequestCtx
	c.Request.Header.SetRequestURI("/report/7")
	c.Request.Header.Set(protocol.HeaderFence, "report=1797511857762641")
	r := request.Record{Has: request.Headers{Fence: true}}

	allocations := testing.AllocsPerRun(100, func() {
		route := policy.Route{Prefix: "/report", Lock: policy.Inherited[string]{Value: "report"}}
		if err := requireLock(&c, &r, &route); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 0 {
		t.Errorf("checking the holder's request: got %v allocations, want 0", allocations)
	}
}

func TestFollowFence_SkipsUnnecessaryStoreCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := request.Record{Context: t.Context(), FencedAt: time.Now(), FencedUntil: time.Now().Add(time.Minute), Continued: true}
		r.FenceCheck = &request.Fence{Token: 12}
		a := Admission{Store: openStore{}} // the store has no lease
		recheck := a.FollowFence(&r)

		if err := recheck(true); err != nil {
			t.Errorf("last part of a fast upload: got %v, want no store call", err)
		}

		time.Sleep(request.MaxFenceAge)
		if err := recheck(false); err != nil {
			t.Errorf("earlier part of a slow upload: got %v, want no store call", err)
		}
		if recheck(true) == nil {
			t.Error("last part of a slow upload: got no error, want 412")
		}
	})
}
