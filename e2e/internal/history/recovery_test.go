package history

import (
	"slices"
	"testing"
	"time"
)

func TestCheckRecovery_FindsUndoneReleasesAndLongPauses(t *testing.T) {
	released, back := at(1, "a", Release, OK), read(3).showing("a", 5, 10)
	refused := at(3, "b", Acquire, Held).showing("a", 0, 10)
	late := granted(5.1, "c", 9)
	late.Key, late.Gateway = "other", 1
	for name, c := range map[string]struct {
		history History
		stopped float64
		want    []Kind
	}{
		"stays free":                       {History{first, released, read(3)}, 0, nil},
		"seen during the release":          {History{first, released.receivedAt(4), back}, 0, nil},
		"read after the release":           {History{first, released, back}, 0, []Kind{ReleaseUndone}},
		"refusal after the release":        {History{first, released, refused}, 0, []Kind{ReleaseUndone}},
		"renewal after a force release":    {History{first, forced(1, 5, OK), renewed(2, "a", 5)}, 0, []Kind{ReleaseUndone}},
		"rival's acquire outcome unknown":  {History{first, released, at(2, "b", Acquire, Unknown), back}, 0, []Kind{ReleaseUndone}},
		"gateway stopped before":           {History{first, released, back}, 0.5, []Kind{ReleaseUndone}},
		"gateway stopped afterwards":       {History{first, released, back}, 2, nil},
		"release of unknown outcome":       {History{first, at(0.5, "a", Release, Unknown), released, back}, 0, nil},
		"an operator may have been first":  {History{first, released, forced(1.05, 5, Unknown), back}, 0, nil},
		"the owner may have another lease": {History{at(-1, "a", Acquire, Unknown), first, released, refused}, 0, nil},
		"one gateway grants too late":      {History{first, late}, 0, []Kind{PauseTooLong}},
		"granted only before the fault":    {History{granted(-1, "a", 5), at(1, "b", Acquire, NotApplied)}, 0, []Kind{PauseTooLong}},
	} {
		found := c.history.CheckRecovery(Timeline{Stopped: map[int]time.Duration{0: seconds(c.stopped)}, LongestPause: seconds(5)})
		if !slices.EqualFunc(found, c.want, func(v Violation, k Kind) bool { return v.Kind == k }) {
			t.Errorf("%s: got violations %v, want %q", name, found, c.want)
		}
	}
}
