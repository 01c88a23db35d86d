package upgrade

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestRegistry_IsShared(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	previous, current := startBoth(t, "", shared)

	f.Gateways = [2]*harness.Gateway{previous, current}
	acme := f.SignUp("acme")
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), paidPlan)
	checkKeyInvalidation(t, f, "old")

	f.Gateways = [2]*harness.Gateway{current, previous}
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"name":"株式会社\u3000acme"}`)
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"requests_per_day":"unlimited"}`)
	checkKeyInvalidation(t, f, "new")
	wantPaidPlan(t, f, "株式会社\u3000acme", acme)
	f.UntilNoProblem()
}

// Only one gateway can open a local file at a time, so this test does an upgrade followed by a rollback.
func TestRegistry_FileSurvivesAnUpgradeAndARollback(t *testing.T) {
	t.Parallel()
	f, shared := fixture.NewEmptyFleet(t, harness.BoltURL(t), harness.BoltURL(t))
	run := func(startGateway harness.Starter, do func()) {
		g := startGateway(t, shared)
		f.Gateways = [2]*harness.Gateway{g, g}
		do()
		g.Stop()
	}

	var acme, globex fixture.Customer
	run(harness.StartPrevious, func() {
		acme = f.SignUp("acme")
		globex = f.SignUp("globex")
		f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), paidPlan)
	})
	run(harness.Start, func() {
		wantPaidPlan(t, f, "acme", acme)
		f.Change(http.MethodDelete, globex.KeyPath(), "")
	})
	run(harness.StartPrevious, func() {
		wantPaidPlan(t, f, "acme", acme)
		f.UntilKeyGets(globex.Key, http.StatusUnauthorized)
		f.UntilKeyGets(acme.Key, http.StatusOK)
		f.UntilNoProblem()
	})
}

func TestRegistry_SharesReceiptsAndAnAcceptedLoss(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	for name, starts := range map[string][2]harness.Starter{
		"previous first": {harness.StartPrevious, harness.Start},
		"current first":  {harness.Start, harness.StartPrevious},
	} {
		cases.Run(name, func(t *testing.T) {
			database := pgtest.Start(t)
			redis := harness.StartRedis(t)
			f, shared := fixture.NewEmptyFleet(t, redis.URL(), database.URL())
			first := starts[0](t, shared)
			f.Gateways = [2]*harness.Gateway{first, first}
			f.Change(http.MethodDelete, f.SignUp("acme").KeyPath(), "")

			// The second gateway has never seen the revocation, so only the first one's receipt can reveal that it was lost.
			store := redis.Client(t)
			testkit.Eventually(t, "the revocation has a receipt", func() bool {
				return strings.Contains(store.HGet(t.Context(), "{audit}{lists}:registry_receipts", "all/receipts").Val(), `"number":3`)
			})
			first.Stop()
			database.Exec(t, "DELETE FROM gateway_registry.changes WHERE number = 3")
			second := starts[1](t, shared)
			second.UntilAdmin(t, "/metrics", "\ngateway_registry_lacks_changes 1\n")

			first.Run()
			first.UntilAdmin(t, "/metrics", "\ngateway_registry_lacks_changes 1\n")
			f.Gateways = [2]*harness.Gateway{first, second}
			f.Change(http.MethodPost, "/registry/accept", "")
			f.UntilNoProblem()
		})
	}
}

// The previous release must enforce an hourly limit that the current release saved in the registry, and preserve it
// when updating the project.
func TestRegistry_PreviousReleasePreservesAnHourlyLimit(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	previous, current := startBoth(t, "", shared)

	f.Gateways = [2]*harness.Gateway{current, previous}
	acme := f.SignUp("acme")
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"requests_per_hour":5000}`)
	f.Gateways = [2]*harness.Gateway{previous, current}
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"requests_per_minute":4000}`)

	const want = `"requests";q=4000;w=60, "requests-hour";q=5000;w=3600`
	for _, g := range f.Gateways {
		customer := g.ClientWith(t, acme.Key)
		if got := testkit.Await(want, func() string { return customer.Do(harness.Get("/orders")).Header.Get("RateLimit-Policy") }); got != want {
			t.Errorf("RateLimit-Policy is %s, want %s", got, want)
		}
	}
}

// checkKeyInvalidation suspends a project, revokes a key and removes the project, all through the first gateway. It
// waits for each change to take effect on both gateways.
func checkKeyInvalidation(t *testing.T, f *fixture.RegistryFleet, name string) {
	t.Helper()
	first := f.SignUp(name)
	project := fixture.RegistryPath(first.Project)
	var second fixture.Customer
	f.Change(http.MethodPost, project+"/keys", fixture.LockKeyBody).Parse(&second)
	f.UntilKeyGets(first.Key, http.StatusOK)

	f.Change(http.MethodPatch, project, `{"suspended":"fully"}`)
	f.UntilKeyGets(first.Key, http.StatusForbidden)
	f.Change(http.MethodPatch, project, `{"suspended":false}`)
	f.Change(http.MethodDelete, first.KeyPath(), "")
	f.UntilKeyGets(first.Key, http.StatusUnauthorized)
	f.UntilKeyGets(second.Key, http.StatusOK)

	f.Change(http.MethodDelete, project, "")
	f.UntilKeyGets(second.Key, http.StatusUnauthorized)
}

// paidPlan is the project update that wantPaidPlan checks for.
const paidPlan = `{"billing_day":17,"credits_per_month":50000,"requests_per_minute":600,"burst":20}`

// wantPaidPlan checks that both gateways find a project by name, with the billing day, credits and burst from paidPlan.
func wantPaidPlan(t *testing.T, f *fixture.RegistryFleet, name string, customer fixture.Customer) {
	t.Helper()
	type project struct {
		ID         uuid.UUID `json:"project_id"`
		BillingDay int       `json:"billing_day"`
		Credits    int       `json:"credits_per_month"`
		Burst      int       `json:"burst"`
	}
	want := []project{{customer.Project, 17, 50000, 20}}

	for i, g := range f.Gateways {
		var found struct{ Projects []project }
		f.ManagerAt(g).Do(harness.Get("/registry/projects?name="+url.QueryEscape(name))).Want(http.StatusOK, "").Parse(&found)
		if !slices.Equal(found.Projects, want) {
			t.Errorf("at gateway %d, searching for %+q found %+v, want %+v", i, name, found.Projects, want)
		}
	}
}
