package humanize

import (
	"math"
	"testing"
)

func TestCount_PutsCommasOnlyBetweenDigits(t *testing.T) {
	for n, want := range map[int64]string{
		0:             "0",
		999:           "999",
		1000:          "1,000",
		-123:          "-123",
		-1234:         "-1,234",
		-123_456:      "-123,456",
		math.MinInt64: "-9,223,372,036,854,775,808",
	} {
		if got := Count(n); got != want {
			t.Errorf("Count(%d) = %q, want %q", n, got, want)
		}
	}
}
