package boltstore

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestPeriods_LimitTrackedCallersAcrossProjects(t *testing.T) {
	p := periods{callers: maxPeriodCallers - 1}
	limit := ratelimit.Limit{Scope: ratelimit.PerCaller, Period: time.Second, Max: 9}
	for _, step := range []struct {
		after time.Duration
		want  int64
	}{{0, 1}, {0, 0}, {time.Second, 1}} {
		now := locktest.T.Add(step.after)
		charge := &ratelimit.Charge{Project: uuid.New(), Caller: locktest.Me}
		p.advance(now)

		_, space := p.get(charge, limit, now)
		if space != step.want {
			t.Fatalf("after %v, a new project has space for %d callers, want %d", step.after, space, step.want)
		}
		p.set(charge, limit, space)
	}
}
