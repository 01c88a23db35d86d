package upgrade

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestStatus_ListsGatewaysOfBothReleases(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": store})
		checkGatewayList(t, previous, current)
	})
}

func checkGatewayList(t *testing.T, gateways ...*harness.Gateway) {
	for _, g := range gateways {
		testkit.Eventually(t, "a gateway lists every gateway, with none marked silent", func() bool {
			var listed []struct{ Silent bool }
			_, body := g.AdminGet("/gateways")
			err := json.Unmarshal([]byte(body), &listed)
			return err == nil && len(listed) == len(gateways) && !strings.Contains(body, `"silent":true`)
		})
	}
}

func TestStatus_ShowsEachProblemOnceAcrossReleases(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	broken := fixture.StartStaticAPI(t, http.StatusInternalServerError, "")
	policy := "routes: {/search: {auth: required}, /billing: {auth: required}, /orders: {auth: required}}\n" +
		"issuers: {login: {audience: api, project_claim: tid, jwks_url: '" + broken + "'}}\n"
	store := harness.StartRedis(t).URL()
	given := func() harness.Settings {
		return sharedSettings(t, policy, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": broken})
	}
	old, current := harness.StartPrevious(t, given()), harness.Start(t, given())
	project := uuid.New()

	// until keeps calling the failing routes until gateway status on the queried gateway shows each text exactly once.
	failing := map[*harness.Gateway][]string{current: {"/search", "/billing"}}
	until := func(queried *harness.Gateway, texts ...string) {
		t.Helper()
		for began := time.Now(); ; time.Sleep(time.Second) {
			for g, paths := range failing {
				// With fewer requests, only the total across routes would have enough failures, which is reported as another problem.
				for _, path := range slices.Repeat(paths, 10) {
					g.Client(t, project).Do(harness.Get(path))
				}
			}

			r := harness.Call(t, nil, "", "status", "--admin", queried.AdminURL)
			if !slices.ContainsFunc(texts, func(text string) bool { return strings.Count(r.Stdout, text) != 1 }) {
				t.Logf("gateway status at %s:\n%s", queried.AdminURL, r.Stdout)
				return
			}
			if time.Since(began) > 2*time.Minute {
				t.Fatalf("gateway status at %s: got %+v, want each of %q once", queried.AdminURL, r, texts)
			}
		}
	}

	// Both gateways fail to read the issuer's keys. Only the old one refuses its policy, and only the current one has failing routes.
	harness.Rewrite(t, old.Settings["GATEWAY_POLICY_FILE"], "a mistake")
	old.Signal(syscall.SIGHUP)

	// Releases may word a problem differently, so these texts match either wording.
	const title = "Most requests to "
	texts := []string{"issuer login can't be read", "GATEWAY_POLICY_FILE was refused", title + "/search ", title + "/billing "}
	until(old, texts...)

	failing[old] = []string{"/search", "/orders"}
	until(current, append(texts, title+"/orders ")...)

	var got []string
	for _, n := range current.Notices(health.Critical) {
		got = append(got, fmt.Sprintf("%s %s, only at one: %v", n.Code, n.Subject, strings.Contains(n.Cause, "(at ")))
	}
	for _, want := range []string{
		"keys_unreadable issuer login, only at one: false",
		"route_failing /search, only at one: false",
		"route_failing /billing, only at one: true",
		"route_failing /orders, only at one: true",
	} {
		if !slices.Contains(got, want) || len(got) != 5 {
			t.Errorf("got the critical notices %q; want five, with %q", got, want)
		}
	}

	var rows []fleet.Gateway
	_, body := current.AdminGet("/gateways")
	hasRefusedPolicy := func(g fleet.Gateway) bool {
		return slices.ContainsFunc(g.Problems, func(p health.Problem) bool { return p.Code == "policy_refused" })
	}
	if err := json.Unmarshal([]byte(body), &rows); err != nil || !slices.ContainsFunc(rows, hasRefusedPolicy) {
		t.Errorf("/gateways: got %s, want the code policy_refused in the old gateway's row", body)
	}
}

// If two releases computed different digests for the same files, status would report a missed revocation during every upgrade.
func TestStatus_PreviousReleaseHasTheSameDigests(t *testing.T) {
	t.Parallel()
	_, publicKeys := fixture.NewKeySet(t)
	policy := fmt.Sprintf("projects: {%s: {revoked_keys: [leaked]}, %s: {suspended: fully}}", uuid.New(), uuid.New())
	_, current := startBoth(t, policy, harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_JWKS_FILE": harness.WriteFile(t, "jwks.json", publicKeys),
	})

	var rows []fleet.Gateway
	testkit.Eventually(t, "both gateways are listed", func() bool {
		_, body := current.AdminGet("/gateways")
		rows = nil
		return json.Unmarshal([]byte(body), &rows) == nil && len(rows) == 2
	})

	if a, b := rows[0].RevocationsDigest, rows[1].RevocationsDigest; a == "" || a != b {
		t.Errorf("the revocation digests are %q and %q, want them equal and nonempty", a, b)
	}
	if a, b := rows[0].KeysDigest, rows[1].KeysDigest; a == "" || a != b {
		t.Errorf("the signing key digests are %q and %q, want them equal and nonempty", a, b)
	}
}

func TestStatus_ShowsAConflictThatTheOtherReleaseFound(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]struct{ finder, other harness.Starter }{
		"previous finds": {finder: harness.StartPrevious, other: harness.Start},
		"current finds":  {finder: harness.Start, other: harness.StartPrevious},
	} {
		t.Run(name, func(t *testing.T) {
			finder, other := fixture.CauseConflict(t, start.finder, start.other)
			other.UntilAdmin(t, "/notices", "recovery_conflicts")
			other.WantAdmin("/notices", http.StatusOK, fmt.Sprintf("-%d.", finder.Process.PID)) // the end of the finder's name
		})
	}
}
