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
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// usageText returns what gateway usage prints. It fails the test after any warning but that the store is new.
// On a busy machine, the report can lack even this gateway's last requests, so call untilUsageHas first.
func (g *gateway) usageText(t *testing.T, args ...string) string {
	t.Helper()
	r := call(t, nil, "", append([]string{"usage", "--admin", g.admin}, args...)...)
	if r.code != 0 || strings.Count(r.stderr, "warning") > strings.Count(r.stderr, "warning: Counting began") {
		t.Fatalf("gateway usage %v: %+v", args, r)
	}
	return r.stdout
}

func TestUsage_OutlivesRestartsAndMoves(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	project, from := uuid.New(), boltURL(t)
	s := settings{
		"GATEWAY_STORE": from, "GATEWAY_UPSTREAM": publish(t, http.StatusOK, "a page"), "GATEWAY_PROXY_AUTH": "required",
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: billing, requests_per_day: 3}}", project)),
	}
	g := start(t, s)
	user := auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "=1+1", ExpiresAt: time.Now().Add(time.Hour)}
	for range 3 {
		g.clientWith(t, g.mint(t, user)).do(get("/page"))
	}
	untilUsageHas(t, g, 3)
	if got, want := g.usageText(t, "--project", "billing", "--by", "caller", "--csv"),
		"project_id,project_name,caller_kind,caller,requests,failed,limited,lock_requests,lock_limited,estimate\n"+
			project.String()+",billing,user,'=1+1,3,0,0,0,0,false\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	for i, to := range []string{startRedis(t).URL(), pgtest.Start(t).NewDatabase(t).URL(), boltURL(t)} {
		g.stop()
		for range 2 {
			if r := call(t, nil, "", "store", "copy", from, to); r.code != 0 {
				t.Fatalf("copying to %s: %+v", to, r)
			}
		}
		s["GATEWAY_STORE"] = to
		from = to
		g = start(t, s)
		testkit.Eventually(t, "the gateway knows the project's usage", func() bool {
			_, metrics := g.adminGet("/metrics")
			return strings.Contains(metrics, `gateway_project_usage_ratio{period="day",project="billing"} 1`)
		})
		g.client(t, project).do(get("/page")).want(http.StatusTooManyRequests, "rate_limited")
		untilUsageHas(t, g, int64(4+i))
		want := fmt.Sprintf("%s billing %s 3 0 %d 0 0 requests_per_day:%[3]d 0", project, time.Now().UTC().Format(time.DateOnly), i+1)
		if got := g.usageText(t, "--by", "day"); !strings.HasSuffix(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("in %s: got %s, want %s", to, got, want)
		}
	}
}

func TestGateways_ListsThoseThatRun(t *testing.T) {
	t.Parallel()
	s := settings{"GATEWAY_STORE": startRedis(t).URL()}
	a := start(t, s)
	s["GATEWAY_UPSTREAM"] = "http://" + redistest.FreeAddr(t)
	s["GATEWAY_JWKS_URL"] = publish(t, http.StatusNotFound, "")
	s["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml", "default: {when_store_unavailable: refuse}")
	b := start(t, s)
	b.clientWith(t, "").do(get("/page")).want(http.StatusBadGateway, "upstream_unavailable")
	list := func() (all []fleet.Gateway) {
		if _, body := a.adminGet("/gateways"); json.Unmarshal([]byte(body), &all) != nil {
			t.Fatal(body)
		}
		return all
	}
	testkit.Eventually(t, "one gateway shows the troubles of the other", func() bool {
		for _, g := range list() {
			if g.PolicyVersion != "" && len(g.Instances) == 1 && len(g.Issuers) == 1 && strings.Contains(fmt.Sprint(g.Warnings), "has no effect") {
				return true
			}
		}
		return false
	})
	b.stop()
	if all := list(); len(all) != 1 || all[0].PolicyVersion != "" || all[0].Version == "" {
		t.Errorf("after a clean stop: %+v", all)
	}
}
