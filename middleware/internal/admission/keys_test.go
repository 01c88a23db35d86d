package admission

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// oneProject is a registry with a single project.
type oneProject struct {
	policy.Registry
	registration policy.Registration
}

func (r *oneProject) Registration(uuid.UUID) *policy.Registration { return &r.registration }

var (
	agentUsage = uuid.UUID{1}
	byAgent    = call{sender: "agent", path: "/a"}
)

// withKey runs a test in which the sender "agent" has an issued key with one limit.
func withKey(t *testing.T, projectLimits, field string, allowed int64, test func(*testing.T, *LimitedGateway)) {
	text := "default: {" + projectLimits + "}\nroutes: {/a: {auth: required, cost: 5}, /health: {auth: required, billable: false}}"
	InBubble(t, text, func(t *testing.T, g *LimitedGateway) {
		key := policy.Key{ID: "key_agent", UsageID: agentUsage}
		key.Limits[slices.Index(limitdef.KeyFields[:], field)] = allowed
		registered := g.policy.WithRegistry(&oneProject{registration: policy.Registration{Keys: []policy.Key{key}}})
		g.Admission.Policy = func() *policy.Policy { return registered }
		g.Keys["agent"] = requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.Max, KeyID: key.ID})

		g.countsKeys = true
		g.sleep(0) // restarts the meter
		test(t, g)
	})
}

// wantToday checks what a project or key has used today.
func wantToday(t *testing.T, m *usage.Meter, owner uuid.UUID, requests, limited, credits int64) {
	t.Helper()
	result, err := m.ReadSeries(t.Context(), usage.Query{Project: owner, Since: time.Now(), By: usage.ByDay})
	if err != nil {
		t.Fatal(err)
	}
	if got := result.Rows[0]; got.Requests != requests || got.Limited != limited || got.Credits != credits {
		t.Errorf("%s has %d requests, %d refusals and %d credits today, want %d, %d and %d",
			owner, got.Requests, got.Limited, got.Credits, requests, limited, credits)
	}
}

func TestKeyLimits_RefuseOnlyTheKeyAndCostTheProjectNothing(t *testing.T) {
	for _, c := range []struct {
		field, header, text string
		allowed             int64
		status              int
	}{
		{"requests_per_minute", "key-requests", "This API key has used all 2 requests for this minute.", 2, http.StatusTooManyRequests},
		{"requests_per_day", "key-day", "This API key has used all 2 requests for today (UTC).", 2, http.StatusPaymentRequired},
		{"requests_per_month", "key-month", "This API key has used all 2 requests for this month (UTC).", 2, http.StatusPaymentRequired},
		{"credits_per_day", "key-credits-day", "This API key has 0 of its 10 credits for today (UTC) left", 10, http.StatusPaymentRequired},
		{"credits_per_month", "key-credits-month", "This API key has 0 of its 10 credits for this month (UTC) left", 10, http.StatusPaymentRequired},
	} {
		t.Run(c.field, func(t *testing.T) {
			withKey(t, "requests_per_minute: 3, credits_per_day: 15, used_up_status: 402", c.field, c.allowed, func(t *testing.T, g *LimitedGateway) {
				g.send(byAgent).want(t, http.StatusOK)
				g.send(byAgent).want(t, http.StatusOK, "X-RateLimit-Remaining", "0")

				got := g.send(byAgent)
				got.want(t, c.status)
				states := got.header.Get("RateLimit")
				if !strings.HasPrefix(got.text, c.text) || got.event.Limit != "key_"+c.field || !strings.Contains(states, `"`+c.header+`";r=0`) {
					t.Errorf("the refusal has the text %q, the limit %s and RateLimit %s; want %q, key_%s and %s", got.text, got.event.Limit, states, c.text, c.field, c.header)
				}

				g.send(costs5).want(t, http.StatusOK) // the project's last request and credits
				wantToday(t, g.meter, uuid.Max, 3, 0, 15)
				wantToday(t, g.meter.Keys(), agentUsage, 2, 1, 10)
			})
		})
	}
}

func TestKeyLimits_NeverLiftTheProjects(t *testing.T) {
	withKey(t, "credits_per_month: 5", "credits_per_month", 100, func(t *testing.T, g *LimitedGateway) {
		g.send(byAgent).want(t, http.StatusOK, "X-RateLimit-Limit", "5")
		if got := g.send(byAgent).event.Limit; got != "credits_per_month" {
			t.Errorf("the request was refused by %q, want the project's credits_per_month", got)
		}
		wantToday(t, g.meter.Keys(), agentUsage, 1, 1, 5)
	})
}

func TestKeyLimits_CountWhatTheProjectIsBilled(t *testing.T) {
	withKey(t, "", "credits_per_day", 8, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "agent", path: "/a", isUnsent: true})
		g.send(call{sender: "agent", path: "/health"}).want(t, http.StatusOK)
		g.send(call{sender: "agent", path: "/a", saves: 2}).want(t, http.StatusOK)

		g.send(call{sender: "agent", path: "/a", isSlow: true}).want(t, http.StatusOK)
		if got := g.send(byAgent).text; !strings.HasPrefix(got, "This API key's remaining credits for today (UTC) are reserved") {
			t.Errorf("while a request holds the last credits, the refusal is %q, want one about the key's reservations", got)
		}

		g.sleep(time.Minute)
		g.send(byAgent).want(t, http.StatusOK, "X-RateLimit-Remaining", "0")
		wantToday(t, g.meter, uuid.Max, 3, 0, 8)
		wantToday(t, g.meter.Keys(), agentUsage, 3, 0, 8)
	})
}

func TestKeyLimits_ResetOnTheProjectsBillingDay(t *testing.T) {
	withKey(t, "billing_day: 15", "requests_per_month", 1, func(t *testing.T, g *LimitedGateway) {
		g.sleep(time.Until(time.Date(2000, time.January, 20, 0, 0, 0, 0, time.UTC)))
		g.send(byAgent).want(t, http.StatusOK)

		g.sleep(time.Until(time.Date(2000, time.February, 14, 23, 59, 58, 0, time.UTC)))
		g.send(byAgent).want(t, http.StatusTooManyRequests, "Retry-After", "2")
		time.Sleep(2 * time.Second)
		g.send(byAgent).want(t, http.StatusOK)
		g.send(byAgent).want(t, http.StatusTooManyRequests)
	})
}

func TestKeyLimits_AreRenewedWithTheKeysFloor(t *testing.T) {
	withKey(t, "", "credits_per_day", 20, func(t *testing.T, g *LimitedGateway) {
		g.keepTotalsIn(g.Counts)
		g.Counts.totals = &fakeTotals{}
		g.send(costs5)
		g.send(call{sender: "agent", path: "/a", isSlow: true})
		g.send(call{sender: "agent", path: "/a", saves: 1})
		time.Sleep(5 * time.Second)
		g.sleep(0)

		if renewal := g.Counts.totals.settled[1]; renewal.Name != "key_credits_per_day:key_agent" || renewal.Renewed != 5 || renewal.Floor != 4 {
			t.Errorf("with 5 of the key's credits reserved, and 4 used since, the renewal is %+v; want the key's id and both numbers in it", renewal)
		}
	})
}

// unreadableKeys can't read the usage of keys.
type unreadableKeys struct{ usage.Storage }

func (s unreadableKeys) Read(ctx context.Context, selection usage.Selection, visit func(usage.Period, usage.Entry)) error {
	if slices.Contains(selection.Projects, agentUsage) {
		return errors.New("the store is down")
	}
	return s.Storage.Read(ctx, selection, visit)
}

func TestKeyLimits_FailClosedIfThePolicySaysSo(t *testing.T) {
	for setting, want := range map[string]int{"allow": http.StatusOK, "refuse": http.StatusServiceUnavailable} {
		t.Run(setting, func(t *testing.T) {
			withKey(t, "requests_per_day: 100, when_usage_unavailable: "+setting, "requests_per_day", 1, func(t *testing.T, g *LimitedGateway) {
				g.send(byAgent).want(t, http.StatusOK)
				g.storage = unreadableKeys{g.storage}
				g.sleep(time.Minute)

				g.send(byAgent).want(t, want)
				g.send(costs5).want(t, http.StatusOK)
			})
		})
	}
}

func TestKeyLimits_WarnIfTheStoreMayIgnoreThem(t *testing.T) {
	withKey(t, "", "requests_per_minute", 5, func(t *testing.T, g *LimitedGateway) {
		for _, keepsLimits := range []bool{true, false} {
			g.Admission.KeepsLimits = keepsLimits
			g.send(byAgent)
			if warns := strings.Contains(g.log.String(), "a key's limit may have no effect"); warns == keepsLimits {
				t.Errorf("with KeepsLimits %v, the log is %q; want a warning only without it", keepsLimits, &g.log)
			}
		}
	})
}
