package pgstore

import (
	"testing"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/records/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestUsage_OnlyHoursGiveWay(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	usagetest.FillPastAndPresent(t, tables.Usage())
	usagetest.WantAfterShedding(t, tables.Usage(), tables.Shed, usage.Day, usage.Day, usage.Month, usage.Month)
	server.Until(t, "SELECT pg_relation_size('gateway_audit.usage_hours') + pg_relation_size('gateway_audit.usage_callers') = 0")
}
