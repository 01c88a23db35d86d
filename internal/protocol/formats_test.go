package protocol

import (
	"testing"
	"time"
)

func TestTimestamp_IsUTCWithThreeDecimals(t *testing.T) {
	for nanoseconds, want := range map[int]string{
		0:           "2026-12-31T23:02:03.000Z",
		7_000_000:   "2026-12-31T23:02:03.007Z",
		500_000_000: "2026-12-31T23:02:03.500Z",
		999_999_999: "2026-12-31T23:02:03.999Z",
	} {
		if got := Timestamp(time.Date(2027, 1, 1, 0, 2, 3, nanoseconds, time.FixedZone("CET", 3600))); got != want {
			t.Errorf("timestamp with %d ns: got %s, want %s", nanoseconds, got, want)
		}
	}
}
