package command

import (
	"io"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/admin/usageapi"
)

func TestUsageTable_DoesNotGuessTheRateLimitsPeriod(t *testing.T) {
	row := usageapi.Row{LimitsHit: map[string]int64{"requests_per_minute": 3, "caller_requests_per_minute": 2, "locks_per_minute": 1}}

	var table strings.Builder
	if err := printUsageTable(&table, io.Discard, usageapi.Query{}, []usageapi.Row{row}); err != nil {
		t.Fatal(err)
	}
	wantTexts(t, table.String(), "rate limit:3, ", "caller rate limit:2", "locks_per_minute:1")
}
