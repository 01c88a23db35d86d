package e2e

import (
	"cmp"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// keepHolding starts a holder at each gateway that renews a lock many times per second until the test ends. Any error fails
// the test, because it would make a worker abort.
func keepHolding(t *testing.T, f *fixture.RegistryFleet, key string) {
	t.Helper()
	var over atomic.Bool
	var holding sync.WaitGroup
	for i, g := range f.Gateways {
		c := g.ClientWith(t, key)
		owner := uuid.New()
		c.Acquire(holderKey(i), owner, holderTTL).Granted(http.StatusCreated)

		holding.Go(func() {
			for !over.Load() {
				r, err := c.Send(harness.Renew(holderKey(i), owner, holderTTL))
				if err = cmp.Or(err, r.Check(http.StatusOK, "")); err != nil && t.Context().Err() == nil {
					t.Errorf("the holder at gateway %d has lost its lock: %v", i, err)
					return
				}
				time.Sleep(50 * time.Millisecond)
			}
		})
	}

	t.Cleanup(func() {
		over.Store(true)
		testkit.Wait(t, holding.Wait, "the holders to stop")
	})
}

// wantRegistryDown waits until both gateways have noticed that the registry is unavailable, and checks what they do then.
func wantRegistryDown(t *testing.T, f *fixture.RegistryFleet) {
	t.Helper()
	for _, g := range f.Gateways {
		g.UntilAdmin(t, "/readyz", "registry")
		g.WantAdmin("/readyz/forwarding", http.StatusOK, "")
	}

	unknownKey := issuedkey.New(issuedkey.ServicePrefix)
	f.Gateways[1].ClientWith(t, unknownKey).Read("report").Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	refused := f.ManagerAt(f.Gateways[0]).Do(fixture.PutProject(uuid.New(), "during-the-outage"))
	if refused.Want(http.StatusServiceUnavailable, "lock_service_unavailable").ErrorBody().Outcome != "not_applied" {
		t.Errorf("creating a project during the outage: got %v, want outcome not_applied", refused)
	}
}

func TestRegistry_DatabaseIsKilled(t *testing.T) {
	t.Parallel()
	testOutage(t, nil, func(db *pgtest.Server) { db.Kill() }, func(db *pgtest.Server) { db.Restart(t) })
}

func TestRegistry_DatabaseIsFrozen(t *testing.T) {
	testkit.Long(t) // each call has to time out
	t.Parallel()
	freeze := func(db *pgtest.Server) { db.Signal(t, syscall.SIGSTOP) }
	resume := func(db *pgtest.Server) { db.Signal(t, syscall.SIGCONT) }
	testOutage(t, harness.Settings{"GATEWAY_STORE_TIMEOUT": "5s"}, freeze, resume)
}

func testOutage(t *testing.T, given harness.Settings, begin, end func(*pgtest.Server)) {
	f := startRegistryFleet(t, given)
	acme := f.SignUp("acme")
	abuser := f.SignUp("abuser")
	leaked := f.SignUp("leaked")
	f.UntilKeyGets(leaked.Key, http.StatusOK)
	keepHolding(t, f, acme.Key)

	begin(f.DB)
	wantRegistryDown(t, f)
	f.Gateways[1].UntilAdmin(t, "/gateways", `"registry_change":6`)

	// The policy file can still suspend a project or revoke a key.
	harness.Rewrite(t, f.Policy, fmt.Sprintf("%s  %s: {suspended: fully}\n  %s: {revoked_keys: [%s]}\n", fleetPolicy, abuser.Project, leaked.Project, leaked.KeyID))
	f.UntilKeyGets(abuser.Key, http.StatusForbidden)
	f.UntilKeyGets(leaked.Key, http.StatusUnauthorized)

	// A gateway that starts now serves only the projects in the policy file.
	late := harness.Start(t, f.Gateways[0].Settings)
	late.WantAdmin("/readyz", http.StatusServiceUnavailable, "registry")
	late.WantAdmin("/readyz/forwarding", http.StatusServiceUnavailable, "")
	late.Client(t, staffProject).Read("report").Free()
	for _, c := range []*harness.Client{late.ClientWith(t, acme.Key), late.Client(t, acme.Project)} {
		c.Read("report").Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	}

	end(f.DB)
	late.UntilAdmin(t, "/readyz", "")
	late.ClientWith(t, acme.Key).Read("report").Free()
	f.UntilNoProblem()
	f.Gateways[1].ClientWith(t, f.SignUp("afterwards").Key).Read("report").Free()
}

func TestRegistry_DatabaseIsRestoredFromBackup(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()

	// The manual's command restores in a single transaction.
	cases.Run("as in the manual", func(t *testing.T) {
		testRestore(t, func(_ *fixture.RegistryFleet, shell func(string)) {
			shell(retryOnDeadlock(backupCommand(t, "pg_restore .* registry.dump")))
		})
	})

	// Without a transaction, gateways see each intermediate state of the restore.
	cases.Run("step by step", func(t *testing.T) {
		testRestore(t, func(f *fixture.RegistryFleet, shell func(string)) {
			restore := func(section string) {
				shell(`pg_restore --section ` + section + ` --file - registry.dump | psql --set ON_ERROR_STOP=1 "$GATEWAY_REGISTRY"`)
			}

			shell(retryOnDeadlock(`psql --command 'DROP SCHEMA gateway_registry CASCADE' "$GATEWAY_REGISTRY"`))
			wantRegistryDown(t, f)
			restore("pre-data")
			wantRegistryDown(t, f)
			restore("data")
			f.SignUp("before-the-primary-key")
			restore("post-data")
		})
	})
}

// retryOnDeadlock returns a script that retries a command if it deadlocks with a gateway's read, as the manual advises.
func retryOnDeadlock(command string) string {
	return "until " + command + " 2> errors.log; do grep 'deadlock detected' errors.log; done"
}

func testRestore(t *testing.T, restore func(f *fixture.RegistryFleet, shell func(command string))) {
	f := startRegistryFleet(t, nil)
	dump := filepath.Join(t.TempDir(), "registry.dump")
	shell := func(command string) {
		t.Helper()
		harness.RunShell(t, "set -o pipefail\n"+strings.ReplaceAll(command, "registry.dump", dump), "GATEWAY_REGISTRY="+f.DB.URL())
	}

	acme := f.SignUp("acme")
	revoked := f.SignUp("revoked")
	suspended := f.SignUp("suspended")
	removed := f.SignUp("removed")
	keepHolding(t, f, acme.Key)
	shell(backupCommand(t, "pg_dump .* registry.dump"))

	f.Change(http.MethodDelete, revoked.KeyPath(), "")
	f.Change(http.MethodPatch, fixture.RegistryPath(suspended.Project), `{"suspended":"fully"}`)
	f.Change(http.MethodDelete, fixture.RegistryPath(removed.Project), "")
	newer := f.SignUp("newer")
	f.UntilKeyGets(newer.Key, http.StatusOK)

	restore(f, shell)

	// The gateways follow the restored database, and log the changes that were lost.
	f.UntilKeyGets(newer.Key, http.StatusUnauthorized)
	for _, back := range []fixture.Customer{revoked, suspended, removed} {
		f.UntilKeyGets(back.Key, http.StatusOK)
	}
	for _, g := range f.Gateways {
		for _, words := range [][]string{
			{"revo", revoked.Project.String(), revoked.KeyID}, {"suspen", suspended.Project.String()}, {"remov", removed.Project.String()},
		} {
			testkit.Eventually(t, fmt.Sprint("the log names the loss ", words), func() bool { return hasLogged(g, "", words...) })
		}
	}

	f.Change(http.MethodDelete, revoked.KeyPath(), "")
	f.UntilKeyGets(revoked.Key, http.StatusUnauthorized)
	f.UntilKeyGets(f.SignUp("newer").Key, http.StatusOK)

	for _, g := range f.Gateways {
		g.UntilAdmin(t, "/readyz", "lacks confirmed changes")
	}
	f.Change(http.MethodPost, "/registry/accept", "")
	f.UntilNoProblem()
}
