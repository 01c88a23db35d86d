package pgstore

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/records/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit"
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

func TestUsage_MonthIsExactOrSaysSo(t *testing.T) {
	t.Parallel()
	usagetest.RunFaults(t, faultyServers(t), 1)
}

func TestUsage_MonthIsExactOrSaysSoForManySeeds(t *testing.T) {
	testkit.Long(t)
	usagetest.RunFaults(t, faultyServers(t), 10)
}

func faultyServers(t *testing.T) [2]usagetest.Server {
	server := pgtest.Start(t)
	return [2]usagetest.Server{faultyServer(t, server.Database), faultyServer(t, server.NewDatabase(t))}
}

func faultyServer(t *testing.T, db pgtest.Database) usagetest.Server {
	tables, err := openHistoryTables(db.URL())
	must(t, err)
	t.Cleanup(tables.db.Close)
	must(t, tables.prepare(t.Context()))

	admin := db.Connect(t)
	forEachTable := func(sql string) {
		for _, table := range []string{"usage", "usage_callers", "usage_periods", "usage_writers", "lists"} {
			if _, err := admin.Exec(t.Context(), strings.ReplaceAll(sql, "NAME", table)); err != nil {
				t.Error(err)
			}
		}
	}
	forEachTable("CREATE TABLE saved_NAME (LIKE gateway_audit.NAME)")

	return usagetest.Server{
		Place: usage.Place{Usage: tables.Usage(), Lists: tables.Lists()},
		Empty: func() { forEachTable("DELETE FROM gateway_audit.NAME") },
		Snapshot: func() func() {
			forEachTable("DELETE FROM saved_NAME; INSERT INTO saved_NAME TABLE gateway_audit.NAME")
			return func() {
				forEachTable("DELETE FROM gateway_audit.NAME; INSERT INTO gateway_audit.NAME TABLE saved_NAME")
			}
		},
		SetFull: func(full bool) { // as on a full disk, no row can be written
			if full {
				forEachTable("ALTER TABLE gateway_audit.NAME ADD CONSTRAINT is_full CHECK (false) NOT VALID")
			} else {
				forEachTable("ALTER TABLE gateway_audit.NAME DROP CONSTRAINT is_full")
			}
		},
	}
}
