package slots

import "testing"

func TestSplit_AcceptsOnlyValidSlotSuffixes(t *testing.T) {
	for key, want := range map[string]int{
		"build.slot-1": 1, "build.slot-100": 100, "a.slot-1.slot-2": 2,
		"build": 0, "build.slot-": 0, "build.slot-0": 0, "build.slot-01": 0, "build.slot-101": 0, "build.slot-257": 0,
		"build.slot--1": 0, "build.slot-1_0": 0, "build.slot-1.done": 0, ".slot-1": 0,
	} {
		if base, slot := Split(key); slot != want || Key(base, slot) != key {
			t.Errorf("Split(%q) = %q, %d; want slot %d and a base that Key turns back into the key", key, base, slot, want)
		}
	}
}
