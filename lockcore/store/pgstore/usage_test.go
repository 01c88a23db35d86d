package pgstore

import (
	"context"
	"crypto/rand"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

func TestUsage_EvictionKeepsDailyAndMonthlyTotals(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	usagetest.FillPastAndPresent(t, tables.Usage())
	usagetest.WantAfterEviction(t, tables.Usage(), tables.EvictUsage, usage.Day, usage.Day, usage.Month, usage.Month)
	server.Until(t, "SELECT WHERE pg_relation_size('gateway_audit.usage_hours') + pg_relation_size('gateway_audit.usage_callers') = 0")
}

func TestUsage_LockedTableLeavesAConnectionForTheHistory(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	must(t, tables.SetNote(t.Context(), "note", "before"))

	_, err = server.Connect(t).Exec(t.Context(), "BEGIN; LOCK gateway_audit.usage_periods")
	must(t, err)

	var reads sync.WaitGroup
	defer reads.Wait()
	for range 2 * historyConnections {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		reads.Go(func() { _, _ = tables.Usage().Periods(ctx) })
	}
	server.Until(t, "SELECT FROM pg_locks WHERE NOT granted HAVING count(*) >= 2")

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if err := tables.SetNote(ctx, "note", "during"); err != nil {
		t.Errorf("while reads of usage wait for their table, a write of the history got the error %v, want none", err)
	}
}

func TestUsage_ConcurrentFirstCallsShareOneMigrationCheck(t *testing.T) {
	t.Parallel()
	tables, err := openHistoryTables(pgtest.Start(t).URL())
	must(t, err)
	defer tables.db.Close()

	const callers, toPrepare = 6, 2
	var reads sync.WaitGroup
	for range callers {
		reads.Go(func() {
			if _, err := tables.Usage().Periods(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	reads.Wait()

	if got := tables.db.Stat().AcquireCount(); got != callers+toPrepare {
		t.Errorf("%d concurrent reads took %d transactions, want one each, and %d to prepare the tables", callers, got, toPrepare)
	}
}

func TestUsage_MonthlyBillIsExactOrFlagged(t *testing.T) {
	t.Parallel()
	usagetest.RunFaults(t, faultyServers(t), 1)
}

func TestUsage_MonthlyBillIsExactOrFlaggedForManySeeds(t *testing.T) {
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
	forEachTable("CREATE TABLE saved_NAME (snapshot int, saved gateway_audit.NAME)")
	snapshots := 0

	return usagetest.Server{
		Location: usage.Location{Usage: tables.Usage(), Lists: tables.Lists()},
		Empty:    func() { forEachTable("DELETE FROM gateway_audit.NAME") },
		Snapshot: func() func() {
			snapshots++
			id := strconv.Itoa(snapshots)
			forEachTable("INSERT INTO saved_NAME SELECT " + id + ", saved FROM gateway_audit.NAME saved")
			return func() {
				forEachTable("DELETE FROM gateway_audit.NAME; INSERT INTO gateway_audit.NAME SELECT (saved).* FROM saved_NAME WHERE snapshot = " + id)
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

// The 0.6.0 tables have no credit columns, and a running backup holds a lock that prevents adding them. Copying from the
// tables must work without those columns, and a gateway must add them once the backup ends.
func TestUsage_AddsCreditColumnsOnceBackupEnds(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	entry := usagetest.Requests(uuid.New(), 2)
	add := func(tables *historyTables) error {
		b := usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(time.Now()), Finest: usage.Day, Entries: []usage.Entry{entry}}
		_, err := tables.Usage().Add(t.Context(), b)
		return err
	}
	wantSums := func(when string, tables *historyTables, requests, credits int64) {
		t.Helper()
		var got usage.Sums
		months := []usage.Period{usage.Month.At(time.Now()), usage.Month.At(usage.Month.At(time.Now()).Start().Add(-time.Hour))}
		must(t, tables.Usage().Read(t.Context(), usage.Selection{Periods: months}, func(_ usage.Period, e usage.Entry) {
			got.Requests += e.Requests
			got.Credits += e.Credits
		}))
		if got.Requests != requests || got.Credits != credits {
			t.Errorf("%s: %d requests and %d credits, want %d and %d", when, got.Requests, got.Credits, requests, credits)
		}
	}

	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	must(t, add(tables))
	backup := server.Connect(t)
	_, err = backup.Exec(t.Context(), `ALTER TABLE gateway_audit.usage DROP credits, DROP over_credits_per_day, DROP over_credits_per_month;
		DROP FUNCTION gateway_audit.add_usage_with_credits; DELETE FROM gateway_audit.additions WHERE topic = 'usage' AND version >= 2`)
	must(t, err)
	tables.migrated.Store(false)

	_, err = backup.Exec(t.Context(), `BEGIN; LOCK gateway_audit.usage IN ACCESS SHARE MODE`)
	must(t, err)
	source := newHistoryTables(tables.db, true)
	wantSums("a source without the columns", source, 2, 0)
	entry.Credits = 5
	if err := add(tables); postgres.Code(err) != postgres.LockTimeout {
		t.Errorf("a write during the backup: got %v, want a lock timeout", err)
	}

	_, err = backup.Exec(t.Context(), `COMMIT`)
	must(t, err)
	must(t, add(tables))
	wantSums("after the backup", tables, 4, 5)
	wantSums("a source with the columns", source, 4, 5)
}

func TestUsage_TermsTableMayBeMissingOnlyBeforeItWasAdded(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	must(t, tables.prepare(t.Context()))
	source := usageTables{newHistoryTables(tables.db, true)}

	// This is what restoring a dump of 0.29.0 with pg_restore --clean leaves behind.
	const forget = "DELETE FROM gateway_audit.additions WHERE topic = 'terms'"
	server.Exec(t, forget)
	tables.migrated.Store(false)
	must(t, tables.prepare(t.Context()))

	server.Exec(t, "DROP TABLE gateway_audit.usage_terms")
	if err := source.CheckTables(t.Context()); err == nil || !strings.Contains(err.Error(), "usage_terms") {
		t.Errorf("checking a source whose table was dropped: got the error %v, want one that names usage_terms", err)
	}

	server.Exec(t, forget)
	must(t, source.CheckTables(t.Context()))
	if months, err := source.TermsMonths(t.Context()); err != nil || len(months) > 0 {
		t.Errorf("reading a source that 0.29.0 wrote: got the months %v and the error %v, want neither", months, err)
	}
}

func TestUsage_KeysPartitionMayBeMissingOnlyBeforeItWasAdded(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	tables, err := openHistoryTables(server.URL())
	must(t, err)
	defer tables.db.Close()
	must(t, tables.prepare(t.Context()))
	source := usageTables{newHistoryTables(tables.db, true)}

	const forget = "DELETE FROM gateway_audit.additions WHERE topic = 'usage' AND version = 3"
	for _, loss := range []string{"ALTER TABLE gateway_audit.usage DETACH PARTITION gateway_audit.usage_keys", "DROP TABLE gateway_audit.usage_keys"} {
		server.Exec(t, loss)
		if err := source.CheckTables(t.Context()); err == nil || !strings.Contains(err.Error(), "usage_keys") {
			t.Errorf("checking a source after %s: got the error %v, want one that names usage_keys", loss, err)
		}

		server.Exec(t, forget) // as in a database of 0.30.0
		must(t, source.CheckTables(t.Context()))

		// The upgrade mustn't have to wait for a backup, which holds this lock.
		backup, err := pgx.Connect(t.Context(), server.URL())
		must(t, err)
		_, err = backup.Exec(t.Context(), "BEGIN; LOCK gateway_audit.usage IN ACCESS SHARE MODE")
		must(t, err)
		tables.migrated.Store(false)
		must(t, tables.prepare(t.Context()))
		must(t, backup.Close(t.Context()))
		must(t, source.CheckTables(t.Context()))
	}
}
