package ratelimit_test

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

func TestCounts_AtReturnsUnknownPastTheEnd(t *testing.T) {
	counts := ratelimit.NewCounts(7, 0)
	for i, want := range []int64{7, 0, ratelimit.Unknown, ratelimit.Unknown} {
		if got := counts.At(i); got != want {
			t.Errorf("position %d of the counts 7 and 0 is %d, want %d", i, got, want)
		}
	}
}

func TestNewLimits_PanicsIfALimitIsInvalid(t *testing.T) {
	for name, limit := range map[string]ratelimit.Limit{
		"no requests":                          {Period: time.Second},
		"a negative period":                    {Period: -time.Second, Max: 1},
		"a fraction of a second":               {Period: 1500 * time.Millisecond, Max: 1},
		"a period that doesn't divide a day":   {Period: 7 * time.Second, Max: 1},
		"AsCaller scope with an hourly period": {Scope: ratelimit.AsCaller, Period: time.Hour, Max: 1},
	} {
		t.Run(name, func(t *testing.T) {
			defer func() { _ = recover() }()
			ratelimit.NewLimits(limit)
			t.Errorf("%+v was accepted, want a panic", limit)
		})
	}
}
