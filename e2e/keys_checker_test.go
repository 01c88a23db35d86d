package e2e

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// This file contains the part of the billing checker that concerns issued keys: a key gets what its own limits allow,
// and its usage equals the API's tally for it. The other files check that bills are right with such keys.

var registryManager = uuid.MustParse("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")

// addRegistry gives the gateways a registry that they can share.
func addRegistry(t *testing.T, s harness.Settings) {
	s["GATEWAY_REGISTRY_MANAGERS"] = registryManager.String()
	switch store := s["GATEWAY_STORE"]; {
	case store == "", strings.HasPrefix(store, "bolt"):
		s["GATEWAY_REGISTRY"] = harness.BoltURL(t)
	default:
		s["GATEWAY_REGISTRY"] = pgtest.Start(t).URL()
	}
}

// managerAt returns a registry client for g's current address.
func (b *business) managerAt(g *harness.Gateway) *customers.Client {
	grant := auth.Grant{Kind: auth.ServiceRole, Project: registryManager, KeyID: "checker", Permissions: []string{"registry.manage"}}
	client, err := customers.New(g.URL, g.Mint(b.t, grant))
	b.must("creating a registry client", err)
	return client
}

func (b *business) must(action string, err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatalf("%s: %v", action, err)
	}
}

func (b *business) register(project uuid.UUID, fields ...customers.Field) {
	_, err := b.managerAt(b.gateways[0]).Add(b.t.Context(), project, fields...)
	b.must("adding a project", err)
}

// issue returns a new key, whose usage checkBills then checks too.
func (b *business) issue(project uuid.UUID, limits ...customers.Field) customers.Key {
	key, err := b.managerAt(b.gateways[0]).IssueKey(b.t.Context(), project, customers.KeyOptions{Limits: limits})
	b.must("issuing a key", err)
	b.issued = append(b.issued, key)
	return key
}

// addCustomerWithKeys adds a project whose keys have no limit, one that they never reach, and one that they do.
func (b *business) addCustomerWithKeys() {
	project := uuid.New()
	b.register(project, customers.Limit("credits_per_month", int64(900_000_000_000)), customers.Limit("billing_day", 17))
	b.keys = append(b.keys,
		b.issue(project).Secret,
		b.issue(project, customers.Limit("credits_per_month", int64(800_000_000_000)), customers.Limit("requests_per_minute", 100_000)).Secret,
		b.issue(project, customers.Limit("credits_per_day", 3000)).Secret,
	)
}

// checkKeyUsage waits until each gateway reports the API's tally for each issued key, without warnings. If mayWarn is
// set, it also accepts less, with a warning of a crash.
func (b *business) checkKeyUsage(after string, mayWarn bool) {
	var tally map[string]int64
	b.update(func() { tally = maps.Clone(b.keyTally) })

	for _, g := range b.gateways {
		manager := b.managerAt(g)
		for _, key := range b.issued {
			for began := time.Now(); ; time.Sleep(time.Second) {
				usage, err := manager.Usage(b.t.Context(), key.Project, customers.UsageQuery{Key: key.ID, Since: time.Now().AddDate(0, 0, -1)})
				var credits int64
				for _, row := range usage.Rows {
					credits += row.Credits
				}

				isRight := credits == tally[key.ID] && len(usage.Warnings) == 0
				admitsLoss := mayWarn && credits <= tally[key.ID] && strings.Contains(fmt.Sprint(usage.Warnings), "has crashed")
				if err == nil && (isRight || admitsLoss) {
					break
				}
				if credits > tally[key.ID] || time.Since(began) > 2*harness.MaxWait {
					b.t.Fatalf("after %s, a key with the limits %v has used %d credits, with the warnings %q and the error %v; want the API's tally %d",
						after, key.Limits, credits, usage.Warnings, err, tally[key.ID])
				}
			}
		}
	}
}

// issueFor registers u's project and returns a key with u's quota. At random, the project has a larger quota too.
func (f *freeTier) issueFor(u *freeUser) customers.Key {
	f.register(u.project, oneOf(f.random, nil, []customers.Field{customers.Limit(u.limitName(), 1000)})...)
	return f.issue(u.project, customers.Limit(u.limitName(), u.quota))
}

// publishKey stores u's current quota and billing day in the registry, and waits until all gateways have them.
func (f *freeTier) publishKey(u *freeUser) {
	manager := f.managerAt(f.gateways[0])
	_, err := manager.Update(f.t.Context(), u.project, customers.Limit("billing_day", u.billingDay))
	f.must("changing the billing day", err)
	_, err = manager.UpdateKey(f.t.Context(), u.project, u.keyID, customers.Limit(u.limitName(), u.quota))
	f.must("changing a key's limit", err)

	for _, g := range f.gatewaysAndGuard() {
		_, err := f.managerAt(g).Get(f.t.Context(), u.project) // a call sees all earlier changes
		f.must("reading a project", err)
	}
}

// keyOf returns a user with another key of the project. Its field says only what the API's tally counts.
func (f *freeTier) keyOf(project uuid.UUID, field string, limits ...customers.Field) *freeUser {
	key := f.issue(project, limits...)
	u := &freeUser{project: project, keyID: key.ID, field: field}
	f.connect(u, key.Secret)
	return u
}

// shareAQuota has three keys compete for their project's quota. A key's refusals must cost the project nothing, and a
// key's large limit must not lift the project's.
func (f *freeTier) shareAQuota() {
	const ofProject, ofKey = 120, 15
	for _, name := range []string{"requests_per_day", "credits_per_month"} {
		project := uuid.New()
		f.register(project, customers.Limit(name, ofProject))
		users := []*freeUser{
			f.keyOf(project, ofKeys+name, customers.Limit(name, ofKey)),
			f.keyOf(project, ofKeys+name, customers.Limit(name, 2*ofProject)),
			f.keyOf(project, ofKeys+name),
		}

		f.useUpCheaply(users...)
		capped := f.served(users[0])
		if total := capped + f.served(users[1]) + f.served(users[2]); capped > ofKey || total != ofProject {
			f.t.Errorf("with %s of %d for the project and %d for one key, the API has served %d in total and %d to that key; "+
				"want the project's whole quota, and at most the key's", name, ofProject, ofKey, total, capped)
		}
	}
}

// useUpCheaply has concurrent clients request the cheap route until each has been refused several times.
func (f *freeTier) useUpCheaply(users ...*freeUser) {
	var all sync.WaitGroup
	for _, u := range users {
		for range 4 {
			random := rand.New(rand.NewPCG(f.random.Uint64(), 0))
			all.Go(func() {
				for range 5 {
					f.untilUsedUp(u, random, func() harness.Request { return u.order(cheapRoute, "status=200") })
				}
			})
		}
	}
	all.Wait()
}

// capAKeyInUse gives a key its first limit, which must count what the key has already used.
func (f *freeTier) capAKeyInUse() {
	project := uuid.New()
	f.register(project)
	u := f.keyOf(project, ofKeys+"credits_per_month")
	for _, c := range u.clients {
		c.Do(u.order(meteredRoute, "status=200")).Want(http.StatusOK, "")
	}
	f.checkKeyUsage("a key without limits was used", false)

	u.quota, u.billingDay = 50, 1
	f.publishKey(u)
	f.wantExact("a key in use got its first limit", u)
}

// overspend has the API report a price above a key's whole quota. That response must be the key's last.
func (f *freeTier) overspend() {
	u := f.signUp(ofKeys + "credits_per_day")[0]
	price := u.quota + 10
	u.clients[0].Do(u.order(meteredRoute, fmt.Sprint("status=200&cost=", price))).Want(http.StatusOK, "")
	f.checkKeyUsage("the API reported a high price", false)

	f.useUpCheaply(u)
	if got := f.served(u); got != price {
		f.t.Errorf("after a response that cost %d, the API has served %d to %v, want nothing more", price, got, u)
	}
}

// limitAKeysRate checks that all gateways together give a key its rate limit, and that the project's other key is
// unaffected.
func (f *freeTier) limitAKeysRate() {
	const limit = 11
	project := uuid.New()
	f.register(project, customers.Limit("requests_per_minute", 1000))

	testkit.InOneMinute(f.t, func(t testing.TB) {
		limited := f.keyOf(project, ofKeys+"requests_per_day", customers.Limit("requests_per_minute", limit))
		other := f.keyOf(project, ofKeys+"requests_per_day")

		var all sync.WaitGroup
		for _, u := range []*freeUser{limited, other} {
			for _, c := range u.clients {
				all.Go(func() {
					for range limit + 3 {
						_, _ = c.Send(u.order(freeRoute, "status=200")) // the API's tally shows the result
					}
				})
			}
		}
		all.Wait()

		sent := int64((limit + 3) * len(other.clients))
		if got, others := f.served(limited), f.served(other); got != limit || others != sent {
			t.Errorf("of %d requests per key, the API got %d from the key with requests_per_minute: %d and %d from the other, want %[3]d and all",
				sent, got, limit, others)
		}
	})
}

// checkKeysBehindAGateway sends a key's requests through a gateway to an app, and to that app directly. Both enforce the
// key's quota, and each request must count once.
func checkKeysBehindAGateway(t *testing.T) {
	f := openFreeTier(t, rand.NewPCG(*billsSeed, 71), 1, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()})
	app := harness.New(t, f.settings)
	app.Settings[guardedAPI] = fmt.Sprintf("%s/%d?status=200", f.settings["GATEWAY_UPSTREAM"], cheapRoute)
	app.Run(asHost)

	front := f.gateways[0]
	front.Stop()
	front.Settings["GATEWAY_UPSTREAM"] = app.URL
	front.Run()
	f.gateways = append(f.gateways, app)

	users := f.signUp(keyQuotaFields...)
	f.useUpCheaply(users...)
	for _, u := range users {
		if got := f.served(u); got != u.quota {
			t.Errorf("behind a gateway, the API has served %d to %v, want exactly its quota", got, u)
		}
	}
	f.checkBills("keys were used behind a gateway", false)
}
