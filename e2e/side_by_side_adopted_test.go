package e2e

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// adopt registers a project unless it's there, and adopts a key that may use locks.
func (f *registryFleet) adopt(project uuid.UUID, key string) (s signedUp) {
	f.t.Helper()
	f.change(http.MethodPut, registryPath(project), "")
	body := fmt.Sprintf(`{"sha256": "%x", "permissions": ["locks.manage"]}`, sha256.Sum256([]byte(key)))
	f.change(http.MethodPost, registryPath(project)+"/keys", body).parse(&s)

	s.Key = key
	return s
}

func TestPreviousRelease_LosesNoAdoptedKey(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := newEmptyFleet(t, database, database)
	previous, current := startPrevious(t, shared), start(t, shared)

	f.gateways = [2]*gateway{current, current}
	adoptOne := func() signedUp { return f.adopt(uuid.New(), rand.Text()) }
	untouched, shortened, revoked, expired, removed := adoptOne(), adoptOne(), adoptOne(), adoptOne(), adoptOne()

	f.gateways[0] = previous
	f.change(http.MethodPatch, shortened.keyPath(), `{"expires_at": "2999-01-01T00:00:00Z"}`)
	f.change(http.MethodDelete, revoked.keyPath(), "")
	f.change(http.MethodPatch, expired.keyPath(), `{"expires_at": "2020-01-01T00:00:00Z"}`)
	f.change(http.MethodDelete, registryPath(removed.Project), "")
	older, olderRevoked := adoptOne(), adoptOne()

	f.gateways = [2]*gateway{current, previous}
	f.change(http.MethodDelete, olderRevoked.keyPath(), "")
	f.untilNoProblem()

	wantKeysAt := func(g *gateway) {
		f.gateways = [2]*gateway{g, g}
		for _, ended := range []signedUp{revoked, expired, removed, olderRevoked} {
			f.adopt(ended.Project, ended.Key)
			f.untilKeyGets(ended.Key, http.StatusUnauthorized)
		}
		f.untilKeyGets(untouched.Key, http.StatusOK)
		f.untilKeyGets("1|"+untouched.Key, http.StatusOK) // wrapped, as in Laravel Sanctum
		f.untilKeyGets("1|"+revoked.Key, http.StatusUnauthorized)
		f.untilKeyGets(older.Key, http.StatusOK)
		f.untilKeyGets(shortened.Key, http.StatusOK)
	}
	wantKeysAt(current)
	wantKeysAt(previous)

	copied := maps.Clone(shared)
	copied["GATEWAY_STORE"] = boltURL(t)
	copied["GATEWAY_REGISTRY"] = boltURL(t)
	copying := process(t, settings{}, "registry", "copy", database, copied["GATEWAY_REGISTRY"])
	copying.Path = previous.program
	if out, err := copying.CombinedOutput(); err != nil {
		t.Fatalf("copying the registry with the previous release: %v\n%s", err, out)
	}
	wantKeysAt(start(t, copied))
}

// After a rename, only the UUID that an import derives from the name leads to the project.
func TestPreviousRelease_ImportsIntoTheSameProject(t *testing.T) {
	t.Parallel()
	f, given := newEmptyFleet(t, boltURL(t), boltURL(t))
	previous := startPrevious(t, given)
	f.gateways = [2]*gateway{previous, previous}
	manager := f.managerAt(previous)

	const name, derived = "Globex Café", "f1c8373a-c291-5b10-a243-46efb5b94abc"
	project := registryPath(uuid.MustParse(derived))
	for _, program := range []string{previous.program, binary} {
		file := writeFile(t, "keys.csv", "project,key\n"+name+","+rand.Text()+"\n")
		importing := process(t, settings{"LOCKS_URL": previous.public, "LOCKS_KEY": manager.credential}, "key", "import", file)
		importing.Path = program
		if out, err := importing.CombinedOutput(); err != nil {
			t.Fatalf("importing with %s: %v\n%s", program, err, out)
		}
		f.change(http.MethodPatch, project, `{"name": "renamed"}`)
	}

	var listed struct{ Keys []signedUp }
	manager.do(get(project+"/keys")).want(http.StatusOK, "").parse(&listed)
	if len(listed.Keys) != 2 {
		t.Errorf("after an import with each release, the project has %d keys, want 2", len(listed.Keys))
	}
}
