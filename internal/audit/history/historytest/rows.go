package historytest

import (
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/storage/lists/liststest"
)

// runRows tests the usage data and lists stored alongside the history.
func runRows(t *testing.T, keeper audit.Keeper) {
	rows := history.UsageAndListsOf(Open(t, keeper, audit.Retention{}))
	if !rows.Shared {
		t.Fatal("the rows are in memory")
	}
	t.Run("lists", func(t *testing.T) { liststest.Run(t, rows.Lists) })
	t.Run("usage", func(t *testing.T) { usagetest.Run(t, rows.Usage) })
}
