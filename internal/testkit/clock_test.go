package testkit

import (
	"testing"
	"testing/synctest"
	"time"
)

// recorder is a testing.TB that counts failures instead of reporting them.
type recorder struct {
	testing.TB
	failures int
}

func (r *recorder) Errorf(string, ...any) { r.failures++ }
func (r *recorder) Fatalf(string, ...any) { r.failures++ }
func (r *recorder) Failed() bool          { return r.failures > 0 }

func TestInOneMinute_IgnoresOnlyLateFailures(t *testing.T) {
	for name, c := range map[string]struct {
		slowCalls, failingCalls int
		wantCalls, wantFailures int
	}{
		"a failure in time":          {0, 1, 1, 1},
		"a late failure":             {1, 1, 2, 0},
		"a failure that is slow":     {9, 9, 4, 1},
		"a test that is always late": {9, 0, 4, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, calls := &recorder{TB: t}, 0
			InOneMinute(r, func(t testing.TB) {
				calls++
				if calls <= c.slowCalls {
					time.Sleep(time.Minute)
				}
				if calls <= c.failingCalls {
					t.Fatal("wrong")
				}
			})

			if calls != c.wantCalls || r.failures != c.wantFailures {
				t.Errorf("%s: %d calls and %d failures, want %d and %d", name, calls, r.failures, c.wantCalls, c.wantFailures)
			}
		})
	}
}
