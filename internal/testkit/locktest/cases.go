package locktest

import (
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// StepCase is a test case from lockcore/testdata/step.json.
type StepCase struct {
	Name    string
	Now     time.Time
	Before  lockcore.State
	Command lockcore.Command
	After   lockcore.State
	Result  lockcore.Result
}

// TakeCase is a test case from ratelimit/testdata/window.json.
type TakeCase struct {
	Name     string
	Now      time.Time
	Before   ratelimit.Window
	Charge   ratelimit.Charge
	Holder   bool
	After    ratelimit.Window
	Admitted bool
	Used     int64
	Ahead    int64
}

// These types mirror the JSON test files. Times in those files are offsets from T, in milliseconds for leases and in
// microseconds for fencing tokens and windows.
type (
	jsonLease struct {
		Owner                    string
		Fence, Expires, Deadline int64
		Holder                   string
	}
	jsonState struct {
		Lease *jsonLease
		Last  *int64
	}
	jsonStep struct {
		jsonState
		Name, Op, Holder string
		Micro, TTL       int64
		Queued           bool
		Match            *int64 // fencing token that a force release must match
		Want             struct {
			Verdict        string
			Fence, Expires *int64
		}
		After *jsonState
	}
	jsonWindow struct{ Start, Count, Reserve int64 }
	jsonTake   struct {
		Name                     string
		Window                   *jsonWindow
		Limit, Reserve, Now      int64
		Ahead, Unused, CountedIn int64
		Holder                   bool
		Want                     struct {
			Admitted    bool
			Used, Ahead int64
		}
		After jsonWindow
	}
)

// StepCases reads test cases for lockcore.Step.
func StepCases(t *testing.T, path string) []StepCase {
	t.Helper()
	var cases []StepCase
	for _, j := range read[jsonStep](t, path) {
		op := slices.IndexFunc(lockcore.Ops[:], func(op lockcore.Op) bool { return op.String() == j.Op })
		if op < 0 {
			t.Fatalf("unknown operation %q", j.Op)
		}
		verdict, err := lockcore.ParseVerdict(j.Want.Verdict)
		if err != nil {
			t.Fatal(err)
		}

		c := StepCase{
			Name:    j.Name,
			Now:     micros(j.Micro),
			Before:  j.state(),
			Command: lockcore.Command{Op: lockcore.Ops[op], Key: "key", Owner: Me, TTL: time.Duration(j.TTL) * time.Millisecond, Holder: j.Holder},
			Result:  lockcore.Result{Verdict: verdict},
		}

		if j.Queued {
			c.Command.Waiting = lockcore.Queued
		}
		if j.Match != nil {
			c.Command.FencingToken = fence(*j.Match)
		}

		c.After = c.Before
		if j.After != nil {
			c.After = j.After.state()
		}

		if j.Want.Expires != nil {
			// The result describes the lease as it is after the command.
			c.Result.FencingToken = fence(*j.Want.Fence)
			c.Result.ExpiresAt = millis(*j.Want.Expires)
			c.Result.AcquiredAt = c.After.Lease.AcquiredAt
			c.Result.Holder = c.After.Lease.Holder
		}
		if verdict == lockcore.Granted || verdict == lockcore.TakenOver {
			c.After.Leases = 1
			c.Result.Leases = 1
		}
		cases = append(cases, c)
	}
	return cases
}

// TakeCases reads test cases for ratelimit.Take.
func TakeCases(t *testing.T, path string) []TakeCase {
	t.Helper()
	var cases []TakeCase
	for _, j := range read[jsonTake](t, path) {
		c := TakeCase{
			Name: j.Name, Now: micros(j.Now), Charge: ratelimit.Charge{Limit: j.Limit, Reserve: j.Reserve}, Holder: j.Holder,
			After:    j.After.window(),
			Admitted: j.Want.Admitted, Used: j.Want.Used, Ahead: j.Want.Ahead,
		}

		c.Charge.Ahead = j.Ahead
		if j.Unused != 0 {
			c.Charge.Unused = j.Unused
			c.Charge.CountedIn = micros(j.CountedIn)
		}
		if j.Window != nil {
			c.Before = j.Window.window()
		}
		cases = append(cases, c)
	}
	return cases
}

func (j jsonWindow) window() ratelimit.Window {
	return ratelimit.Window{Start: micros(j.Start), Count: j.Count, Reserve: j.Reserve}
}

func (j jsonState) state() lockcore.State {
	var s lockcore.State
	if j.Last != nil {
		s.LastFencingToken = fence(*j.Last)
	}
	if l := j.Lease; l != nil {
		owner := map[string]uuid.UUID{"me": Me, "other": Other}[l.Owner]
		s.Lease = lockcore.Lease{
			Owner: owner, FencingToken: fence(l.Fence), ExpiresAt: millis(l.Expires),
			AcquiredAt: millis(l.Deadline).Add(-lockcore.MaxLifetime), Holder: l.Holder,
		}
	}
	return s
}

func millis(n int64) time.Time { return T.Add(time.Duration(n) * time.Millisecond) }
func micros(n int64) time.Time { return T.Add(time.Duration(n) * time.Microsecond) }
func fence(n int64) int64      { return T.UnixMicro() + n }

func read[C any](t *testing.T, path string) []C {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	var cases []C
	if err := json.Unmarshal(data, &cases); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	if len(cases) == 0 {
		t.Fatalf("%s has no cases", path)
	}
	return cases
}
