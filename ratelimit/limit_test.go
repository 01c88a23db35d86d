package ratelimit_test

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

func TestLimit_TracksFewerCallersForPeriodsOverAnHour(t *testing.T) {
	for period, want := range map[time.Duration]int64{
		time.Minute:      100_000,
		time.Hour:        100_000,
		72 * time.Minute: 10_000,
		24 * time.Hour:   10_000,
	} {
		if got := (ratelimit.Limit{Period: period}).MaxCallers(); got != want {
			t.Errorf("a limit per %v counts %d callers, want %d", period, got, want)
		}
	}
}
