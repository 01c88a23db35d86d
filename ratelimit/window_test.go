package ratelimit_test

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestTake(t *testing.T) {
	for _, c := range locktest.TakeCases(t, "testdata/window.json") {
		t.Run(c.Name, func(t *testing.T) {
			after, result := ratelimit.Take(c.Before, c.Charge, c.Holder, c.Now)
			want := ratelimit.NewResult(c.Admitted, c.Charge.Limit, c.Used, c.Now)
			want.Ahead = c.Ahead
			if result != want {
				t.Errorf("Take: got result %+v, want %+v", result, want)
			}
			if after != c.After {
				t.Errorf("Take: got new window %+v, want %+v", after, c.After)
			}
		})
	}
}

func TestRetryAfter_ReachesTheNextWindow(t *testing.T) {
	for _, c := range []struct {
		into time.Duration // since the start of the window
		want int64
	}{
		{0, 60},
		{time.Microsecond, 60},
		{time.Second - time.Microsecond, 60},
		{time.Second, 59},
		{59 * time.Second, 1},
		{time.Minute - time.Microsecond, 1},
	} {
		now := locktest.T.Add(c.into)
		_, r := ratelimit.Take(ratelimit.Window{}, ratelimit.Charge{Limit: 1}, false, now)
		if got := ratelimit.CeilSeconds(r.Reset.Sub(now)); got != c.want {
			t.Errorf("%v into the window: Retry-After %d, want %d", c.into, got, c.want)
		}
		if slept := now.Add(time.Duration(c.want) * time.Second); slept.Before(r.Reset) {
			t.Errorf("%v into the window: sleeping %d s ends before the window does", c.into, c.want)
		}
	}
}

func TestRemaining_IsLimitMinusUsedButNeverNegative(t *testing.T) {
	for used, want := range map[int64]int64{0: 20, 19: 1, 20: 0, 30: 0} {
		if got := (ratelimit.Result{Limit: 20, Used: used}).Remaining(); got != want {
			t.Errorf("after %d of 20 requests, %d remain, want %d", used, got, want)
		}
	}
}

func TestCeilSeconds_IsAtLeastOne(t *testing.T) {
	if got := ratelimit.CeilSeconds(0); got != 1 {
		t.Errorf("CeilSeconds(0) = %d, want 1", got)
	}
}
