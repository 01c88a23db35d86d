package history

import "testing"

func TestCheckReleases_FindsLocksHeldAfterConfirmedRelease(t *testing.T) {
	released, back := at(1, "a", Release, OK), read(3).showing("a", 5, 10)
	waited, seen := granted(0.2, "b", 6).receivedAt(2), read(3).showing("b", 6, 12)
	givesUp := func(outcome Outcome) Request {
		r := at(0.5, "b", Release, outcome)
		r.GivesUp = true
		return r
	}

	for name, c := range map[string]struct {
		history History
		want    int
	}{
		"stays free":                    {History{first, released, read(3)}, 0},
		"goes to another owner":         {History{first, released, waited, seen}, 0},
		"seen during the release":       {History{first, released.receivedAt(4), back}, 0},
		"seen after the release":        {History{first, released, back}, 1},
		"only the retry is confirmed":   {History{first, at(0.5, "a", Release, Unknown), released, back}, 1},
		"no release is confirmed":       {History{first, at(0.5, "a", Release, Unknown), back}, 0},
		"an acquire may be in flight":   {History{at(-1, "a", Acquire, Unknown), first, released, back}, 0},
		"release may precede the grant": {History{first.receivedAt(2), released, back}, 0},
		"granted after a canceled wait": {History{first, givesUp(Lost), released, waited, seen}, 1},
		"granted after a failed cancel": {History{first, givesUp(NotApplied), released, waited, seen}, 0},
	} {
		if found := c.history.CheckReleases(); len(found) != c.want {
			t.Errorf("%s: got violations %v, want %d", name, found, c.want)
		}
	}
}
