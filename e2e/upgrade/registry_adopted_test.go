package upgrade

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// adopt registers the project if necessary, then adopts the key with permission to use locks.
func adopt(t *testing.T, f *fixture.RegistryFleet, project uuid.UUID, key string) (s fixture.Customer) {
	t.Helper()
	f.Change(http.MethodPut, fixture.RegistryPath(project), "")
	body := fmt.Sprintf(`{"sha256": "%x", "permissions": ["locks.manage"]}`, sha256.Sum256([]byte(key)))
	f.Change(http.MethodPost, fixture.RegistryPath(project)+"/keys", body).Parse(&s)

	s.Key = key
	return s
}

func TestRegistry_SharesAdoptedKeys(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	previous, current := startBoth(t, "", shared)

	f.Gateways = [2]*harness.Gateway{current, current}
	adoptOne := func() fixture.Customer { return adopt(t, f, uuid.New(), rand.Text()) }
	untouched, shortened, revoked, expired, removed := adoptOne(), adoptOne(), adoptOne(), adoptOne(), adoptOne()

	f.Gateways[0] = previous
	f.Change(http.MethodPatch, shortened.KeyPath(), `{"expires_at": "2999-01-01T00:00:00Z"}`)
	f.Change(http.MethodDelete, revoked.KeyPath(), "")
	f.Change(http.MethodPatch, expired.KeyPath(), `{"expires_at": "2020-01-01T00:00:00Z"}`)
	f.Change(http.MethodDelete, fixture.RegistryPath(removed.Project), "")
	older, olderRevoked := adoptOne(), adoptOne()

	f.Gateways = [2]*harness.Gateway{current, previous}
	f.Change(http.MethodDelete, olderRevoked.KeyPath(), "")
	f.Change(http.MethodPost, fixture.RegistryPath(removed.Project)+"/restore", "")
	f.UntilNoProblem()

	wantKeysAt := func(g *harness.Gateway) {
		f.Gateways = [2]*harness.Gateway{g, g}
		for _, ended := range []fixture.Customer{revoked, expired, removed, olderRevoked} {
			adopt(t, f, ended.Project, ended.Key)
			f.UntilKeyGets(ended.Key, http.StatusUnauthorized)
		}
		f.UntilKeyGets(untouched.Key, http.StatusOK)
		f.UntilKeyGets("1|"+untouched.Key, http.StatusOK) // wrapped, as in Laravel Sanctum
		f.UntilKeyGets("1|"+revoked.Key, http.StatusUnauthorized)
		f.UntilKeyGets(older.Key, http.StatusOK)
		f.UntilKeyGets(shortened.Key, http.StatusOK)
	}
	wantKeysAt(current)
	wantKeysAt(previous)

	copied := maps.Clone(shared)
	copied["GATEWAY_STORE"] = harness.BoltURL(t)
	copied["GATEWAY_REGISTRY"] = harness.BoltURL(t)
	copying := harness.CommandOf(t, previous.Program, harness.Settings{}, "registry", "copy", database, copied["GATEWAY_REGISTRY"])
	if out, err := copying.CombinedOutput(); err != nil {
		t.Fatalf("copying the registry with the previous release: %v\n%s", err, out)
	}
	wantKeysAt(harness.Start(t, copied))
}

// Once a project is renamed, an import can find it only by the UUID derived from its original name. Both releases must
// derive the same UUID.
func TestRegistry_BothReleasesImportIntoTheSameProject(t *testing.T) {
	t.Parallel()
	f, given := fixture.NewEmptyFleet(t, harness.BoltURL(t), harness.BoltURL(t))
	previous := harness.StartPrevious(t, given)
	f.Gateways = [2]*harness.Gateway{previous, previous}
	manager := f.ManagerAt(previous)

	const name, derived = "Globex Café", "f1c8373a-c291-5b10-a243-46efb5b94abc"
	project := fixture.RegistryPath(uuid.MustParse(derived))
	for _, program := range []string{previous.Program, harness.Binary()} {
		file := harness.WriteFile(t, "keys.csv", "project,key\n"+name+","+rand.Text()+"\n")
		importing := harness.CommandOf(t, program, harness.Settings{"LOCKS_URL": previous.URL, "LOCKS_KEY": manager.Credential}, "key", "import", file)
		if out, err := importing.CombinedOutput(); err != nil {
			t.Fatalf("importing with %s: %v\n%s", program, err, out)
		}
		f.Change(http.MethodPatch, project, `{"name": "renamed"}`)
	}

	var listed struct{ Keys []fixture.Customer }
	manager.Do(harness.Get(project+"/keys")).Want(http.StatusOK, "").Parse(&listed)
	if len(listed.Keys) != 2 {
		t.Errorf("after an import with each release, the project has %d keys, want 2", len(listed.Keys))
	}
}
