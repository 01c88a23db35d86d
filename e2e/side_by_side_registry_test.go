package e2e

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// Two spellings of one name, which 0.6.0 takes for two names.
const composedName, decomposedName = "Caf\u00e9", "Cafe\u0301"

// newEmptyFleet returns a fleet without gateways, and the settings for them.
func newEmptyFleet(t *testing.T, store, registry string) (*registryFleet, settings) {
	f := &registryFleet{t: t, manager: uuid.New()}
	return f, settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": store, "GATEWAY_REGISTRY": registry, "GATEWAY_REGISTRY_MANAGERS": f.manager.String(),
	}
}

func TestPreviousRelease_SharesARegistry(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := newEmptyFleet(t, database, database)
	previous, current := startPrevious(t, shared), start(t, shared)

	f.gateways = [2]*gateway{previous, current}
	twins := map[string]signedUp{composedName: f.signUp(composedName), decomposedName: f.signUp(decomposedName)}
	f.endKeys("old")

	f.gateways = [2]*gateway{current, previous}
	f.endKeys("株式会社\u3000new") // a name that 0.6.0 wouldn't take, but has to read
	f.wantFound(twins)
	f.untilNoProblem()
}

// A local file has one gateway at a time, so this is an upgrade and its rollback.
func TestPreviousRelease_SharesARegistryFile(t *testing.T) {
	t.Parallel()
	f, shared := newEmptyFleet(t, boltURL(t), boltURL(t))
	run := func(startGateway func(testing.TB, settings) *gateway, do func()) {
		g := startGateway(t, shared)
		f.gateways = [2]*gateway{g, g}
		do()
		g.stop()
	}

	var twins map[string]signedUp
	run(startPrevious, func() {
		twins = map[string]signedUp{composedName: f.signUp(composedName), decomposedName: f.signUp(decomposedName)}
	})
	run(start, func() {
		f.wantFound(twins)
		f.change(http.MethodDelete, twins[composedName].keyPath(), "")
	})
	run(startPrevious, func() {
		f.wantFound(twins)
		f.untilKeyGets(twins[composedName].Key, http.StatusUnauthorized)
		f.untilKeyGets(twins[decomposedName].Key, http.StatusOK)
	})
}

// endKeys suspends, revokes and removes at the first gateway, and waits for each to take effect at both.
func (f *registryFleet) endKeys(name string) {
	f.t.Helper()
	first := f.signUp(name)
	project := registryPath(first.Project)
	var second signedUp
	f.change(http.MethodPost, project+"/keys", lockKeyBody).parse(&second)
	f.untilKeyGets(first.Key, http.StatusOK)

	f.change(http.MethodPatch, project, `{"suspended":"fully"}`)
	f.untilKeyGets(first.Key, http.StatusForbidden)
	f.change(http.MethodPatch, project, `{"suspended":false}`)
	f.change(http.MethodDelete, first.keyPath(), "")
	f.untilKeyGets(first.Key, http.StatusUnauthorized)
	f.untilKeyGets(second.Key, http.StatusOK)

	f.change(http.MethodDelete, project, "")
	f.untilKeyGets(second.Key, http.StatusUnauthorized)
}

// wantFound checks that both gateways find each project by its name.
func (f *registryFleet) wantFound(projects map[string]signedUp) {
	f.t.Helper()
	for name, want := range projects {
		for i, g := range f.gateways {
			var found struct{ Projects []signedUp }
			f.managerAt(g).do(get("/registry/projects?name="+url.QueryEscape(name))).want(http.StatusOK, "").parse(&found)
			if len(found.Projects) != 1 || found.Projects[0].Project != want.Project {
				f.t.Errorf("at gateway %d, searching for %+q found %v, want %s", i, name, found.Projects, want.Project)
			}
		}
	}
}
