package upgrade

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

const keyCost = 5

// keyFleet is two gateways that sell credits, and counts the requests that they serve.
type keyFleet struct {
	*fixture.RegistryFleet

	t      *testing.T
	served int64
}

// startKeyFleet starts two gateways of the previous release.
func startKeyFleet(t *testing.T, store string) *keyFleet {
	registry := store
	if !strings.HasPrefix(store, "postgres") {
		registry = pgtest.Start(t).URL()
	}
	f, given := fixture.NewEmptyFleet(t, store, registry)
	given["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")

	shared := sharedSettings(t, fmt.Sprintf("unlisted_projects: allow\nroutes: {/: {auth: required, cost: %d}}", keyCost), given)
	f.Gateways = [2]*harness.Gateway{harness.StartPrevious(t, shared), harness.StartPrevious(t, shared)}
	return &keyFleet{RegistryFleet: f, t: t}
}

func (f *keyFleet) restart(i int, program string) {
	f.Gateways[i].Stop()
	f.Gateways[i].Program = program
	f.Gateways[i].Run()
}

// want sends one request to each gateway, once both have all of the registry's changes.
func (f *keyFleet) want(when string, c fixture.Customer, statuses ...int) {
	f.t.Helper()
	for i, g := range f.Gateways {
		f.ManagerAt(g).Do(harness.Get(fixture.RegistryPath(c.Project))).Want(http.StatusOK, "")

		got := g.ClientWith(f.t, c.Key).Do(harness.Get("/page"))
		if got.Status == http.StatusOK {
			f.served++
		}
		if got.Status != statuses[i] {
			f.t.Fatalf("%s, at gateway %d: got %v, want %d", when, i, got, statuses[i])
		}
	}
}

func (f *keyFleet) untilKeyHasUsed(c fixture.Customer, credits int64) {
	f.t.Helper()
	read := func() (total int64) {
		var usage struct{ Rows []struct{ Credits int64 } }
		f.Change(http.MethodGet, fixture.RegistryPath(c.Project)+"/usage?key="+c.KeyID, "").Parse(&usage)
		for _, row := range usage.Rows {
			total += row.Credits
		}
		return total
	}
	if got := testkit.Await(credits, read); got != credits {
		f.t.Fatalf("the key's usage has %d credits, want %d", got, credits)
	}
}

// The previous release would ignore a key's limits, so it must refuse a key while it has any.
func TestKeyLimits_HoldThroughARollingUpgradeAndARollback(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(3 * time.Minute)
	eachStore(t, func(t *testing.T, store string) {
		const ok, unknown, usedUp = http.StatusOK, http.StatusUnauthorized, http.StatusTooManyRequests
		f := startKeyFleet(t, store)
		acme := f.SignUp("acme")
		f.want("before the upgrade", acme, ok, ok)

		f.restart(0, harness.Binary())
		f.want("during the upgrade, without a limit", acme, ok, ok)
		f.Change(http.MethodPatch, acme.KeyPath(), `{"credits_per_month": 10}`)
		f.want("during the upgrade, with a limit", acme, ok, unknown)
		f.untilKeyHasUsed(acme, 10) // the previous release counts nothing by key

		f.restart(1, harness.Binary())
		f.want("after the upgrade", acme, usedUp, usedUp)

		f.restart(1, harness.PreviousBinary(t))
		f.want("during the rollback, with a limit", acme, usedUp, unknown)
		f.Change(http.MethodPatch, acme.KeyPath(), `{"credits_per_month": null}`)
		f.restart(0, harness.PreviousBinary(t))
		f.want("after the limit's removal and the rollback", acme, ok, ok)

		f.restart(0, harness.Binary())
		f.untilKeyHasUsed(acme, 10)
		for _, g := range f.Gateways {
			fixture.WantCredits(t, g, acme.Project, keyCost*f.served)
			fixture.WantBilled(t, g, fmt.Sprint(f.served, " requests, 0 failed"))
		}
		f.UntilNoProblem()
	})
}

// A change through the previous release drops a key's limits, so it must never leave the key working.
func TestKeyLimits_AreNotLiftedByThePreviousRelease(t *testing.T) {
	t.Parallel()
	f := startKeyFleet(t, pgtest.Start(t).URL())
	f.restart(0, harness.Binary())

	for name, change := range map[string]harness.Request{
		"revoked":   {Method: http.MethodDelete},
		"shortened": {Method: http.MethodPatch, Body: `{"expires_at": "2999-01-01T00:00:00Z"}`},
	} {
		c := f.SignUp(name)
		f.Change(http.MethodPatch, c.KeyPath(), `{"credits_per_month": 100}`)

		change.Path = c.KeyPath()
		f.ManagerAt(f.Gateways[1]).Do(change).Want(http.StatusOK, "")
		f.want("after the previous release "+name+" the key", c, http.StatusUnauthorized, http.StatusUnauthorized)
		if listed := f.Change(http.MethodGet, fixture.RegistryPath(c.Project)+"/keys", ""); !strings.Contains(listed.Body, `"revoked":true`) {
			t.Errorf("after the previous release %s the key, the list has %s, want it revoked", name, listed.Body)
		}
	}
	f.UntilNoProblem()
}
