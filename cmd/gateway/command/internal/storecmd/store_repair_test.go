package storecmd

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// These tests follow the advice for a store that is full or damaged, and check that locks and bills survive it.

// customer is a project with a held lock and a bill.
type customer struct {
	t       *testing.T
	project uuid.UUID
	hour    usage.Period
}

const customerRequests = 3

// newCustomer acquires a lock in one store and records usage in another, which may be the same.
func newCustomer(t *testing.T, lockURL, usageURL string) customer {
	t.Helper()
	c := customer{t, uuid.New(), usage.Hour.At(time.Now())}
	if got := c.acquire(lockURL); got != lockcore.Granted {
		t.Fatalf("first acquire: got %v, want %v", got, lockcore.Granted)
	}
	c.withUsage(usageURL, func(s usage.Storage) {
		entries := []usage.Entry{usagetest.Requests(c.project, customerRequests)}
		usagetest.AddAll(t, s, usage.Batch{Writer: "gateway", Hour: c.hour, Finest: usage.Hour, Entries: entries})
	})
	return c
}

func (c customer) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c customer) withStore(url string, use func(store.Store)) {
	c.t.Helper()
	settings, err := configs.LoadStore(map[string]string{"GATEWAY_STORE": url, "GATEWAY_STORE_TIMEOUT": "30s"})
	c.must(err)
	s, err := directstore.Open(settings)
	c.must(err)
	defer func() { c.must(s.Close()) }()
	use(s)
}

func (c customer) withUsage(url string, use func(usage.Storage)) {
	c.t.Helper()
	c.withStore(url, func(s store.Store) {
		keeper := backend.Of(s)
		opened, err := keeper.OpenHistory(audit.Retention{})
		c.must(err)
		defer func() { c.must(opened.Close()) }()
		use(history.UsageAndListsOf(opened).Usage)
	})
}

// acquire tries to take the customer's lock as a new owner.
func (c customer) acquire(url string) (verdict lockcore.Verdict) {
	c.t.Helper()
	c.withStore(url, func(s store.Store) {
		command := lockcore.Command{Op: lockcore.Acquire, Key: "job", Owner: uuid.New(), TTL: time.Hour}
		d, err := s.Decide(c.t.Context(), ratelimit.Peek(c.project, ratelimit.Locks), command)
		c.must(err)
		verdict = d.Lease.Verdict
	})
	return verdict
}

// billed returns the number of requests on the customer's monthly bill.
func (c customer) billed(url string) (requests int64, err error) {
	c.t.Helper()
	c.withUsage(url, func(s usage.Storage) {
		month := usage.Selection{Periods: []usage.Period{usage.Month.At(c.hour.Start())}, Projects: []uuid.UUID{c.project}}
		err = s.Read(c.t.Context(), month, func(_ usage.Period, e usage.Entry) { requests += e.Requests })
	})
	return requests, err
}

func (c customer) wantLockAndBill(lockURL, usageURL string) {
	c.t.Helper()
	if got := c.acquire(lockURL); got != lockcore.LockHeld {
		c.t.Errorf("a rival's acquire: got %v, want %v", got, lockcore.LockHeld)
	}
	if got, err := c.billed(usageURL); got != customerRequests || err != nil {
		c.t.Errorf("reading the bill: got %d requests and error %v, want %d requests", got, err, customerRequests)
	}
}

// copyStore runs "gateway store copy" and returns its output.
func copyStore(t *testing.T, environ map[string]string, from, to string) string {
	t.Helper()
	var output testkit.Log
	if err := storeCopy(t.Context(), cli.Env{Stdout: &output, Stderr: &output, Environ: environ}, copyFlags{}, []string{from, to}); err != nil {
		t.Fatalf("copying %s to %s: %v\n%s", from, to, err, &output)
	}
	return output.String()
}

func TestMovingUsage_FromAFullRedisKeepsLocksAndBills(t *testing.T) {
	redis, postgres := redistest.Start(t), pgtest.Start(t).URL()
	c := newCustomer(t, redis.URL(), redis.URL())
	c.must(redis.Client(t).ConfigSet(t.Context(), "maxmemory", "1").Err())

	environ := map[string]string{"GATEWAY_STORE": redis.URL(), "GATEWAY_AUDIT_HISTORY": postgres}
	copyStore(t, environ, "env:GATEWAY_STORE", "env:GATEWAY_AUDIT_HISTORY")
	client := redis.Client(t)
	c.must(client.Del(t.Context(), client.Keys(t.Context(), "{audit}{usage}:*").Val()...).Err())

	c.wantLockAndBill(redis.URL(), postgres)
}

func TestMovingUsage_FromItsOwnServerKeepsLocksAndBills(t *testing.T) {
	locks, oldServer, newServer := redistest.Start(t).URL(), redistest.Start(t).URL(), redistest.Start(t).URL()
	c := newCustomer(t, locks, oldServer)

	environ := map[string]string{"GATEWAY_STORE": locks, "GATEWAY_AUDIT_HISTORY": newServer}
	const hint = "if the gateways keep usage on another server, see docs/usage.md#moving-usage"
	if got := copyStore(t, environ, "env:GATEWAY_STORE", "env:GATEWAY_AUDIT_HISTORY"); !strings.Contains(got, hint) {
		t.Errorf("copying from the lock store: got %q, want %q", got, hint)
	}
	copyStore(t, environ, oldServer, "env:GATEWAY_AUDIT_HISTORY")

	c.wantLockAndBill(locks, newServer)
}

func TestMissingTable_RecreatingTheAuditSchemaKeepsLocksAndBills(t *testing.T) {
	postgres, backup := pgtest.Start(t), "bolt://"+t.TempDir()+"/backup.db"
	c := newCustomer(t, postgres.URL(), postgres.URL())
	postgres.Exec(t, "DROP TABLE gateway_audit.records")

	if got := copyStore(t, nil, postgres.URL(), backup); strings.Contains(got, "warning") {
		t.Fatalf("backing up without the history's table: got %q, want no warning", got)
	}
	postgres.Exec(t, "DROP SCHEMA gateway_audit CASCADE")
	const noUsage = "no usage was copied because the source has none"
	if got := copyStore(t, nil, postgres.URL(), "bolt://"+t.TempDir()+"/empty.db"); !strings.Contains(got, noUsage) {
		t.Errorf("backing up a database without the schema: got %q, want %q", got, noUsage)
	}
	copyStore(t, nil, backup, postgres.URL())

	c.wantLockAndBill(postgres.URL(), postgres.URL())
}

func TestMissingTable_FailedBackupKeepsIntactBills(t *testing.T) {
	postgres, backup := pgtest.Start(t), "bolt://"+t.TempDir()+"/backup.db"
	c := newCustomer(t, postgres.URL(), postgres.URL())
	postgres.Exec(t, "DROP TABLE gateway_audit.usage_writers, gateway_audit.usage_hours")

	var output testkit.Log
	if err := storeCopy(t.Context(), cli.Env{Stdout: &output, Stderr: &output}, copyFlags{}, []string{postgres.URL(), backup}); err == nil {
		t.Errorf("backing up with two usage tables missing: got no error and %q, want an error", &output)
	}
	c.wantLockAndBill(backup, backup)
}

// pg_restore --table restores a partition without attaching it.
func TestMissingTable_BackupFailsIfAPartitionIsDetached(t *testing.T) {
	postgres := pgtest.Start(t)
	newCustomer(t, postgres.URL(), postgres.URL())
	postgres.Exec(t, "ALTER TABLE gateway_audit.usage DETACH PARTITION gateway_audit.usage_days")

	var output testkit.Log
	err := storeCopy(t.Context(), cli.Env{Stdout: &output, Stderr: &output}, copyFlags{}, []string{postgres.URL(), "bolt://" + t.TempDir() + "/backup.db"})
	if !strings.Contains(fmt.Sprint(err), "usage_days") {
		t.Errorf("backing up with a detached partition: got error %v, want one that names usage_days", err)
	}
}

// The manual relies on this error to stop an operator from dropping usage that the backup lacks.
func TestMissingTable_BackupFailsIfItLacksUsage(t *testing.T) {
	server, locks := pgtest.Start(t), "bolt://"+t.TempDir()+"/locks.db"
	for _, tables := range []string{
		"usage", "usage_hours", "usage_days", "usage_months", "usage_callers", "usage_periods", "usage_writers", "usage_terms", "lists",
		"usage, usage_callers, usage_periods, usage_writers, lists",
	} {
		t.Run(tables, func(t *testing.T) {
			db := server.NewDatabase(t)
			c := newCustomer(t, db.URL(), db.URL())
			c.acquire(locks) // creates the file
			db.Exec(t, "SET search_path = gateway_audit; DROP TABLE "+tables)

			// The database is either the lock store or a separate server for usage.
			for from, environ := range map[string]map[string]string{
				db.URL(): nil,
				locks:    {"GATEWAY_STORE": locks, "GATEWAY_AUDIT_HISTORY": db.URL()},
			} {
				var output testkit.Log
				env := cli.Env{Stdout: &output, Stderr: &output, Environ: environ}
				err := storeCopy(t.Context(), env, copyFlags{}, []string{from, "bolt://" + t.TempDir() + "/backup.db"})
				if want := "docs/postgres.md#a-table-is-missing"; !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("backing up %s: got error %v, want one that says %q", from, err, want)
				}
			}
		})
	}
}

func TestDamagedUsageFile_RestoringABackupKeepsLocksAndBills(t *testing.T) {
	path := t.TempDir() + "/locks.db"
	url, backup, usageFile := "bolt://"+path, "bolt://"+t.TempDir()+"/backup.db", path+history.UsageFileSuffix
	c := newCustomer(t, url, url)
	copyStore(t, nil, url, backup)
	c.must(os.WriteFile(usageFile, []byte(strings.Repeat("damage", 2000)), 0o600))

	const cost = "loses the leases, bills or audit events"
	if _, err := c.billed(url); !strings.Contains(fmt.Sprint(err), cost) {
		t.Errorf("reading the damaged file: got error %v, want one that says %q", err, cost)
	}
	c.must(os.Rename(usageFile, usageFile+".damaged"))
	copyStore(t, nil, backup, url)

	c.wantLockAndBill(url, url)
}

// The manual lets an operator drop the schema if a missing usage_hours table is the backup's only error.
func TestMissingTable_DoesNotHideAnotherError(t *testing.T) {
	server := pgtest.Start(t)
	for name, breakTarget := range map[string]string{
		"usage": refuseUsage,
		"keys":  "ALTER TABLE gateway_audit.lists ADD CONSTRAINT refuses_writes CHECK (list <> 'keys')",
	} {
		t.Run(name, func(t *testing.T) {
			from, to := server.NewDatabase(t), server.NewDatabase(t)
			c := newCustomer(t, from.URL(), from.URL())
			copyStore(t, nil, from.URL(), to.URL()) // creates the tables
			from.Exec(t, fmt.Sprintf(`INSERT INTO gateway_audit.lists VALUES ('keys', '%s', 'ci', json_build_object('last_used', now()))`, c.project))
			from.Exec(t, "DROP TABLE gateway_audit.usage_hours")
			to.Exec(t, breakTarget)

			err := clitest.Terminal{T: t, App: app}.Run("store", "copy", from.URL(), to.URL()).Err
			for _, want := range []string{"usage_hours", "refuses_writes"} {
				if !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("copying from a damaged source to a failing target: got error %v, want one that says %q", err, want)
				}
			}
		})
	}
}

const refuseUsage = "TRUNCATE gateway_audit.usage; ALTER TABLE gateway_audit.usage ADD CONSTRAINT refuses_writes CHECK (false)"

func TestUnfinishedBackup_RestoreCopiesWhatExistsAndFails(t *testing.T) {
	original, restored := "bolt://"+t.TempDir()+"/locks.db", "bolt://"+t.TempDir()+"/locks.db"
	backup := pgtest.Start(t)
	c := newCustomer(t, original, original)
	copyStore(t, nil, original, backup.URL()) // creates the tables
	backup.Exec(t, refuseUsage)

	s := clitest.Terminal{T: t, App: app}
	s.Fails("store copy "+original+" "+backup.URL(), "refuses_writes")
	s.Fails("store copy "+backup.URL()+" "+restored, "a copy that never finished")
	c.wantLockAndBill(restored, original)

	// Following the error's advice makes the target a complete source again.
	copyStore(t, nil, original, restored)
	c.wantLockAndBill(restored, restored)
	copyStore(t, nil, restored, "bolt://"+t.TempDir()+"/backup.db")
}
