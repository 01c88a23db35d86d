package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestUsage_SurvivesRestartsAndStoreCopies(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	project, from := uuid.New(), harness.BoltURL(t)
	s := harness.Settings{
		"GATEWAY_STORE": from, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf(
			"unlisted_projects: allow\nprojects: {%s: {name: billing, requests_per_day: 3}}", project)),
	}
	g := harness.Start(t, s)
	user := auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "=1+1", ExpiresAt: time.Now().Add(time.Hour)}
	for range 3 {
		g.ClientWith(t, g.Mint(t, user)).Do(harness.Get("/page"))
	}
	fixture.UntilUsageHas(t, g, 3)
	if got, want := fixture.UsageText(t, g, "--project", "billing", "--by", "caller", "--csv"),
		"project_id,project_name,caller_kind,caller,requests,failed,limited,lock_requests,lock_limited,estimate\n"+
			project.String()+",billing,user,'=1+1,3,0,0,0,0,false\n"; got != want {
		t.Errorf("gateway usage --csv: got %s, want %s", got, want)
	}

	for i, to := range []string{harness.StartRedis(t).URL(), pgtest.Start(t).NewDatabase(t).URL(), harness.BoltURL(t)} {
		g.Stop()
		for range 2 {
			if r := harness.Call(t, nil, "", "store", "copy", from, to); r.Code != 0 {
				t.Fatalf("store copy to %s: got %+v, want exit code 0", to, r)
			}
		}
		s["GATEWAY_STORE"] = to
		from = to
		g = harness.Start(t, s)
		testkit.Eventually(t, "the gateway knows the project's usage", func() bool {
			_, metrics := g.AdminGet("/metrics")
			return strings.Contains(metrics, `gateway_project_usage_ratio{period="day",project="billing"} 1`)
		})
		g.Client(t, project).Do(harness.Get("/page")).Want(http.StatusTooManyRequests, "rate_limited")
		fixture.UntilUsageHas(t, g, int64(4+i))
		want := fmt.Sprintf("%s billing %s 3 0 %d 0 0 requests_per_day:%[3]d 0", project, time.Now().UTC().Format(time.DateOnly), i+1)
		if got := fixture.UsageText(t, g, "--by", "day"); !strings.HasSuffix(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("gateway usage after the copy to %s: got %s, want %s", to, got, want)
		}
	}
}

func TestGateways_ListsOnlyRunningGateways(t *testing.T) {
	t.Parallel()
	s := harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()}
	a := harness.Start(t, s)
	s["GATEWAY_UPSTREAM"] = "http://" + redistest.FreeAddr(t)
	s["GATEWAY_JWKS_URL"] = fixture.StartStaticAPI(t, http.StatusNotFound, "")
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", "default: {when_store_unavailable: refuse}")
	b := harness.Start(t, s)
	b.Client(t, uuid.New()).Do(harness.Get("/page")).Want(http.StatusBadGateway, "upstream_unavailable")
	list := func() (all []fleet.Gateway) {
		if _, body := a.AdminGet("/gateways"); json.Unmarshal([]byte(body), &all) != nil {
			t.Fatalf("GET /gateways: got %q, want a JSON list", body)
		}
		return all
	}
	testkit.Eventually(t, "one gateway shows the other's problems", func() bool {
		for _, g := range list() {
			if g.PolicyVersion != "" && len(g.Instances) == 1 && len(g.Issuers) == 1 && strings.Contains(fmt.Sprint(g.Warnings), "has no effect") {
				return true
			}
		}
		return false
	})
	b.Stop()
	if all := list(); len(all) != 1 || all[0].PolicyVersion != "" || all[0].Version == "" {
		t.Errorf("gateway list after a clean stop: got %+v, want only the running gateway, with its version", all)
	}
}
