package lockcore_test

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
)

func TestStep(t *testing.T) {
	for _, c := range locktest.StepCases(t, "testdata/step.json") {
		t.Run(c.Name, func(t *testing.T) {
			after, result := lockcore.Step(c.Before, c.Command, c.Now)
			if result != c.Result {
				t.Errorf("Step: got result %+v, want %+v", result, c.Result)
			}
			if after != c.After {
				t.Errorf("Step: got new state %+v, want %+v", after, c.After)
			}
		})
	}
}

func TestFencingToken_IsSafeJavaScriptIntegerUntil2255(t *testing.T) {
	last := time.Date(2255, 1, 1, 0, 0, 0, 0, time.UTC)
	after, _ := lockcore.Step(lockcore.State{}, lockcore.Command{Op: lockcore.Acquire, Owner: locktest.Me, TTL: lockcore.MinTTL}, last)
	if after.LastFencingToken > 1<<53-1 {
		t.Errorf("token %d is above 2^53-1", after.LastFencingToken)
	}
}

func TestOpsAndVerdicts_AreCompleteAndNamed(t *testing.T) {
	for i, op := range lockcore.Ops {
		if int(op) != i || op.String() == "" {
			t.Errorf("Ops[%d] is %d %q, want a value equal to its index, and a name", i, op, op)
		}
	}
	for i, v := range lockcore.Verdicts {
		if got, err := lockcore.ParseVerdict(v.String()); int(v) != i || got != v || err != nil || v.String() == "" {
			t.Errorf("Verdicts[%d] is %d %q, parsed as %v, %v; want a value equal to its index, and a name that parses back", i, v, v, got, err)
		}
	}
	if _, err := lockcore.ParseVerdict("perhaps"); err == nil {
		t.Error("an unknown verdict was accepted")
	}
}
