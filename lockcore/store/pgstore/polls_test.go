package pgstore

import (
	"testing"
	"time"
)

func TestPollLimit_GrowsWithRoundTripTime(t *testing.T) {
	for roundTrip, want := range map[time.Duration]int{0: minPollLimit, 40 * time.Millisecond: 628, 80 * time.Millisecond: maxPollLimit} {
		if got := pollLimitAt(roundTrip); got != want {
			t.Errorf("with a round trip of %v, the limit is %d, want %d", roundTrip, got, want)
		}
	}
}
