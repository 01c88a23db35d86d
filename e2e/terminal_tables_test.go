package e2e

import (
	"net/http"
	"strings"
	"testing"
	"unicode"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	wideName = "東京商事"
	longPath = "/v1/organizations/tokyo/departments/accounting/invoices/overdue"
)

func TestCommands_FitTheTerminal(t *testing.T) {
	t.Parallel()
	fleet, settings := fixture.NewEmptyFleet(t, harness.BoltURL(t), harness.BoltURL(t))
	policy := harness.WriteFile(t, "policy.yaml", "default: {requests_per_month: unlimited}\nroutes: {"+longPath+": {auth: required}}")
	settings["GATEWAY_POLICY_FILE"] = policy
	settings["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "ok")
	settings["GATEWAY_AUDIT_FORWARDED"] = "all"
	g := harness.Start(t, settings)
	fleet.Gateways = [2]*harness.Gateway{g, g}

	customer := fleet.SignUp(wideName)
	fleet.Change(http.MethodPatch, fixture.RegistryPath(customer.Project), `{"requests_per_day":"unlimited"}`)
	const limits = `{"requests_per_minute":60,"requests_per_day":10000,"credits_per_month":5000000}`
	fleet.Change(http.MethodPost, fixture.RegistryPath(customer.Project)+"/keys", limits).Parse(&customer)
	g.ClientWith(t, customer.Key).Do(harness.Get(longPath))
	keyID := "key_" + uuid.NewString()
	c := g.ClientWith(t, fixture.KeyOf(t, g, customer.Project, keyID))

	c.Do(harness.Get(longPath))
	lostID := loseLock(c, "nightly-report")
	fixture.StartRun(t, c, "send-invoices", "--every", "1h", "--", "false").WantExit(1)

	admin := harness.Settings{"GATEWAY_ADMIN_ADDR": strings.TrimPrefix(g.AdminURL, "http://"), "COLUMNS": "40"}
	manager := fleet.ManagerAt(g).Environ()

	for _, command := range []struct {
		environ          harness.Settings
		line             string
		onScreen, inPipe string // with runs of spaces collapsed
	}{
		{admin, "audit --since 1h", longPath, "ARRIVED (UTC) REQUEST ID GATEWAY PROJECT OPERATION LOCK OR PATH CALLER TIME TO HEADERS STATUS RESULT"},
		{admin, "audit " + lostID, "Refused. The lease was force-released", "409 refused: doesn't own the lock"},
		{admin, "traffic", longPath, "ENDPOINT REQUESTS 4XX FAILED P50 P95 OVERHEAD P95"},
		{admin, "usage --since 2d", wideName, "PROJECT ID PROJECT NAME REQUESTS FAILED LIMITED LOCK REQUESTS LOCK LIMITED LIMITS HIT CREDITS"},
		{admin, "key list", keyID, "PROJECT KEY ID ROLE PERMISSIONS EXPIRES (UTC) FIRST USED LAST USED STATE"},
		{admin, "jobs", "exit code 1", "JOB STATE LAST SUCCESS LAST FAILURE PROJECT"},
		{c.Environ(), "locks", keyID, "LOCK HOLDER HELD FOR ENDS IN FENCING TOKEN WAITING"},
		{manager, "project list", "requests_per_day=unlimited", "PROJECT NAME PLAN SUSPENDED OWN LIMITS"},
		{manager, "project show " + wideName, "requests_per_day unlimited project", "requests_per_day 1000000000000 project"},
		{manager, "key usage " + wideName + " " + customer.KeyID, "REQUESTS", "DAY (UTC) REQUESTS FAILED LIMITED CREDITS"},
		{manager, "project changes", "requests_per_day=unlimited", "NUMBER TIME (UTC) BY PROJECT KEY ID NEW STATE"},
		{nil, "policy check " + policy, longPath, "valid policy"},
		{nil, "policy explain --path " + longPath + " " + policy, "requests_per_month unlimited default", "requests_per_month 1000000000000 default"},
	} {
		args := strings.Fields(command.line)
		for _, width := range []uint16{80, 160} {
			var screen string
			testkit.Eventually(t, "gateway "+command.line+" shows "+command.onScreen, func() bool { // records are written in the background
				screen = harness.RunInTerminal(t, harness.Command(t, command.environ, args...), width).Stdout
				return hasWords(screen, command.onScreen)
			})
			wantFit(t, command.line, screen, int(width))
		}

		for name, got := range map[string]harness.Result{
			"a pipe":                    harness.Call(t, command.environ, "", args...),
			"a terminal without a size": harness.RunInTerminal(t, harness.Command(t, command.environ, args...), 0),
		} {
			if got.Code != 0 || !hasWords(got.Stdout, command.inPipe) {
				t.Errorf("gateway %s in %s: want exit code 0 and %q, but got %d and\n%s", command.line, name, command.inPipe, got.Code, got.Stdout)
			}
		}
	}
}

// loseLock lets another owner take over a lock and returns the request ID of the first owner's refused renewal.
func loseLock(c *harness.Client, name string) (requestID string) {
	token := uuid.New()
	c.Acquire(name, token, 600).Granted(http.StatusCreated)
	c.ForceRelease(name).Want(http.StatusNoContent, "")
	c.Acquire(name, uuid.New(), 600).Granted(http.StatusCreated)
	return c.Renew(name, token, 600).Want(http.StatusConflict, "lock_ownership_lost").Header.Get("X-Volcano-Request-Id")
}

func hasWords(text, words string) bool {
	return strings.Contains(strings.Join(strings.Fields(text), " "), words)
}

// wantFit checks that the lines of tables and records fit the width. It recognizes them by two consecutive spaces. Prose may
// wrap.
func wantFit(t *testing.T, command, screen string, width int) {
	t.Helper()
	for line := range strings.SplitSeq(screen, "\n") {
		used := 0
		for _, r := range line {
			used++
			if unicode.Is(unicode.Han, r) {
				used++
			}
		}

		isCommand := strings.HasPrefix(line, "  gateway audit --") // never wrapped, so that it can be copied
		if used > width && !isCommand && strings.Contains(line, "  ") {
			t.Errorf("gateway %s has a line of %d columns in a terminal of %d:\n%s", command, used, width, screen)
		}
	}
}

func TestPolicyCheck_PrintsWarningsBeforeSummary(t *testing.T) {
	t.Parallel()
	policy := harness.WriteFile(t, "policy.yaml", "unlisted_projects: allow\nprojects: {"+uuid.NewString()+": {credits_per_day: 5}}\n")

	screen := harness.RunInTerminal(t, harness.Command(t, nil, "policy", "check", policy), 80).Stdout
	if !strings.HasPrefix(screen, "warning:") || !strings.Contains(screen, "\nvalid policy for 1 project\n") {
		t.Errorf("gateway policy check: want a warning followed by the summary for one project, but got\n%s", screen)
	}
}
