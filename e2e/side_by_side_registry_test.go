package e2e

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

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
	acme := f.signUp("acme")
	f.change(http.MethodPatch, registryPath(acme.Project), paidPlan)
	f.endKeys("old")

	f.gateways = [2]*gateway{current, previous}
	f.change(http.MethodPatch, registryPath(acme.Project), `{"name":"株式会社\u3000acme"}`)
	f.endKeys("new")
	f.wantPaying("株式会社\u3000acme", acme)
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

	var acme, globex signedUp
	run(startPrevious, func() {
		acme = f.signUp("acme")
		globex = f.signUp("globex")
		f.change(http.MethodPatch, registryPath(acme.Project), paidPlan)
	})
	run(start, func() {
		f.wantPaying("acme", acme)
		f.change(http.MethodDelete, globex.keyPath(), "")
	})
	run(startPrevious, func() {
		f.wantPaying("acme", acme)
		f.untilKeyGets(globex.Key, http.StatusUnauthorized)
		f.untilKeyGets(acme.Key, http.StatusOK)
		f.untilNoProblem()
	})
}

func TestPreviousRelease_SharesReceiptsAndAnAcceptedLoss(t *testing.T) {
	t.Parallel()
	cases := together(t)
	defer cases.wait()
	for name, starts := range map[string][2]func(testing.TB, settings) *gateway{
		"previous first": {startPrevious, start},
		"current first":  {start, startPrevious},
	} {
		cases.run(name, func(t *testing.T) {
			database := pgtest.Start(t)
			redis := startRedis(t)
			f, shared := newEmptyFleet(t, redis.URL(), database.URL())
			first := starts[0](t, shared)
			f.gateways = [2]*gateway{first, first}
			f.change(http.MethodDelete, f.signUp("acme").keyPath(), "")

			// The second gateway has never seen the revocation, so only the first one's receipt can show the loss.
			store := redis.Client(t)
			testkit.Eventually(t, "the revocation has a receipt", func() bool {
				return strings.Contains(store.HGet(t.Context(), "{audit}{lists}:registry_receipts", "all/receipts").Val(), `"number":3`)
			})
			first.stop()
			database.Exec(t, "DELETE FROM gateway_registry.changes WHERE number = 3")
			second := starts[1](t, shared)
			second.untilAdmin(t, "/metrics", "\ngateway_registry_lacks_changes 1\n")

			first.run()
			first.untilAdmin(t, "/metrics", "\ngateway_registry_lacks_changes 1\n")
			f.gateways = [2]*gateway{first, second}
			f.change(http.MethodPost, "/registry/accept", "")
			f.untilNoProblem()
		})
	}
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

// paidPlan is a change of a project that wantPaying looks for.
const paidPlan = `{"billing_day":17,"credits_per_month":50000,"requests_per_minute":600,"burst":20}`

// wantPaying checks that both gateways find a project by its name, with the members of paidPlan.
func (f *registryFleet) wantPaying(name string, customer signedUp) {
	f.t.Helper()
	type project struct {
		ID         uuid.UUID `json:"project_id"`
		BillingDay int       `json:"billing_day"`
		Credits    int       `json:"credits_per_month"`
		Burst      int       `json:"burst"`
	}
	want := []project{{customer.Project, 17, 50000, 20}}

	for i, g := range f.gateways {
		var found struct{ Projects []project }
		f.managerAt(g).do(get("/registry/projects?name="+url.QueryEscape(name))).want(http.StatusOK, "").parse(&found)
		if !slices.Equal(found.Projects, want) {
			f.t.Errorf("at gateway %d, searching for %+q found %+v, want %+v", i, name, found.Projects, want)
		}
	}
}
