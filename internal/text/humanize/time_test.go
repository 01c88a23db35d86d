package humanize

import (
	"testing"
	"time"
)

func TestDuration_IsWhatAUserWouldType(t *testing.T) {
	for _, want := range []string{"0s", "250ms", "10s", "1m30s", "10m", "1h10m", "25h", "-10m"} {
		d, err := time.ParseDuration(want)
		if err != nil {
			t.Fatal(err)
		}
		if got := Duration(d); got != want {
			t.Errorf("Duration(%v) = %q, want %q", d, got, want)
		}
	}
}
