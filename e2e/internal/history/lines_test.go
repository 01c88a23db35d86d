package history

import (
	"slices"
	"testing"
)

// inPool turns r into an acquire on a pool of two slots. Slot 0 means that the response doesn't report a slot.
func (r Request) inPool(slot int) Request {
	r.Pool, r.Slots = r.Key, 2
	if slot > 0 {
		r.Key = slotKey(r.Pool, slot)
	}
	return r
}

func TestCheck_HandlesReservationsAndSlots(t *testing.T) {
	released, reserved := at(1, "a", Release, OK), read(1.5).showing(nextInLine, 6, 1.05)
	inSlot := read(1).showing("a", 5, 10)
	inSlot.Key = "key.slot-2"
	for name, c := range map[string]struct {
		history History
		want    []Kind
	}{
		"claimed":                  {History{first, released, reserved, granted(1.7, "b", 7)}, nil},
		"after an expiry":          {History{first, at(11.5, "b", Acquire, Held).showing(nextInLine, 0, 11.2)}, nil},
		"freed by an operator":     {History{first, released, reserved, forced(1.7, 6, OK), read(1.9)}, nil},
		"reserved during a lease":  {History{first, reserved}, []Kind{NotLinearizable}},
		"reserved during grace":    {History{first, read(11.2).showing(nextInLine, 6, 10.5)}, []Kind{NotLinearizable}},
		"reserved for too long":    {History{first, released, read(3).showing(nextInLine, 6, 1.05)}, []Kind{NotLinearizable}},
		"all slots held":           {History{first.inPool(1), granted(1, "b", 6).inPool(2), at(2, "c", Acquire, Held).showing("a", 0, 10).inPool(0)}, nil},
		"slot of a lost response":  {History{at(0, "a", Acquire, Unknown).inPool(0), inSlot}, nil},
		"slot despite not_applied": {History{at(0, "a", Acquire, NotApplied).inPool(0), inSlot}, []Kind{Applied, NotLinearizable}},
		"one holder too many":      {History{first.inPool(1), granted(1, "b", 6).inPool(2), granted(2, "c", 7).inPool(3)}, []Kind{SecondOwner}},
	} {
		found := c.history.Check()
		if !slices.EqualFunc(found, c.want, func(v Violation, k Kind) bool { return v.Kind == k }) {
			t.Errorf("%s: got violations %v, want %q", name, found, c.want)
		}
	}
}

func TestCheckTurns_CountsFromTheEndOfTheFault(t *testing.T) {
	h := History{at(0, "a", Acquire, Held), at(20, "a", Acquire, Held)}
	h[0].Waits, h[1].Waits = true, true
	for healed, want := range map[float64]int{5: 1, 15: 0} {
		if found := h.CheckTurns(Timeline{Healed: seconds(healed)}, seconds(10)); len(found) != want {
			t.Errorf("fault ended after %v s: got violations %v, want %d", healed, found, want)
		}
	}
}
