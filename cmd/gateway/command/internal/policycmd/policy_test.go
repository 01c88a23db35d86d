package policycmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestPolicyCommands_DefaultToPolicyFileVariable(t *testing.T) {
	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{}}
	s.Fails("policy check", "policy file path (or GATEWAY_POLICY_FILE) is missing")

	s = s.With("GATEWAY_POLICY_FILE", clitest.WritePolicy(t, "default: {max_leases: 7}"))
	s.Succeeds("policy check --strict")
	s.Succeeds("policy explain", "max_leases 7")
	s.Succeeds("policy explain "+clitest.WritePolicy(t, "default: {max_leases: 8}"), "max_leases 8")

	if got := s.Run("policy", "check", ""); got.Err == nil { // as when a script passes an unset variable
		t.Errorf("an empty argument should fail instead of checking another file, but got\n%s", got)
	}
}

func TestPolicyExplain(t *testing.T) {
	file := clitest.WritePolicy(t, `
routes:
  /admin: {auth: service_role}
  /v1: {strip_prefix: true, alarm: false}
  /hooks: {auth: off}
  /internal: {auth: deny}
  /files: {upstream: http://files/base}
plans: {pro: {requests_per_minute: 300}}
unlisted_projects: allow
projects: {`+devdata.Project.String()+`: {plan: pro}}`)
	for path, wants := range map[string][]string{
		"/files/a?b":  {`as "/base/files/a"`, "auth required GATEWAY_PROXY_AUTH", "upstream http://files/base route /files", "requests_per_minute 300 plan pro"},
		"/v1/a":       {`as "/a"`, "preflight refuse GATEWAY_PROXY_PREFLIGHT", "alarm false route /v1"},
		"/admin":      {"preflight refuse the default for its auth"},
		"/hooks":      {"auth off route /hooks, line 5", "No project limits apply"},
		"/internal/a": {"gets 403 because of route /internal on line 6"},
		"/filesystem": {"route none", "not set here GATEWAY_UPSTREAM"},
		"/Admin":      {"gets 400"},
		"/v1/admin":   {"gets 400", "stricter"},
		"/v1/locks":   {"gets 404"},
		"/locks/a":    {"serves /locks itself"},
	} {
		clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--project", devdata.Project.String(), "--path", path), wants...)
	}
}

func TestPolicyExplain_DescribesPreflightHandling(t *testing.T) {
	const feed = "GET /feed/*: {auth: off}, "
	for _, c := range [][3]string{ // routes, target, expected output after "A browser's preflight for"
		{feed + "/: {auth: deny}", "/feed", "GET is forwarded without a credential because of route GET /feed/* (line 1). " +
			"A browser's preflight for any other method gets 403 because of route / (line 1). The rest of this output applies to an OPTIONS request that isn't a preflight. " +
			`Path "/feed" is not forwarded: it gets 403`},
		{feed + "/: {auth: deny, cors: {origins: 'https://a.example'}}", "/feed", "any method gets 204 from the gateway because of the cors setting on route /, or 403 if"},
		{"/: {auth: off, cors: {origins: '*'}}, /a: {auth: deny}", "/A", "any method gets 204 from the gateway because of the cors setting on route /."},
		{"/: {auth: required}", "/a", "any method gets 401 because route /"},
		{"/: {auth: required, preflight: forward}", "/a", "any method is forwarded without a credential because of route /"},
		{"/: {auth: required, preflight: forward}", "/a?_method=PUT", "any method gets 401 because route /"},
		{"/: {auth: service_role}", "/a", "any method gets 401 because route /"},
		{"/a: {auth: deny}", "/A", "any method is not forwarded: it gets 400"},
	} {
		got := clitest.Printed(t, app, nil, "", "policy", "explain", clitest.WritePolicy(t, "routes: {"+c[0]+"}"), "--path", "OPTIONS "+c[1])
		clitest.WantTexts(t, got, "A browser's preflight for "+c[2])
	}
}

func TestPolicy_ShowsPlanLimitsAndRouteCosts(t *testing.T) {
	file := clitest.WritePolicy(t, `send_plan: true
routes:
  /: {auth: required, cost: 1}
  /scrape: {auth: required, cost: 5, cost_header: X-Credits-Used}
  /export: {auth: {roles: [service_role], plans: [pro]}, cost: 0}
default: {requests_per_minute: 600, routes: {/: {requests_per_minute: 60}}}
plans:
  pro: {credits_per_month: 50000}
  free: {credits_per_day: 100, routes: {/scrape: {requests_per_minute: 5}}}
unlisted_projects: allow
projects: {`+devdata.Project.String()+`: {plan: free, billing_day: 17}}
rate_limit_reset: seconds`)

	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--project", devdata.Project.String(), "--path", "/scrape"),
		"cost 5 route /scrape, line 4", "cost_header X-Credits-Used", "plan free project", "credits_per_day 100 plan free", "billing_day 17 project",
		"requests_per_minute at / 60 default", "requests_per_minute at /scrape 5 plan free", "-17, and the next begins on")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file),
		"the API gets each project's plan", "X-RateLimit-Reset is in seconds",
		"/scrape line 4, cost 5, limited", "/export line 5, cost 0, limited role service_role, on plan pro")
}

func TestPolicyExplain_SaysWhetherACredentialIsAllowed(t *testing.T) {
	file := clitest.WritePolicy(t, "routes:\n  /admin: {auth: {roles: [service_role], permissions: [admin]}}\n  /hooks: {auth: off}")
	environ := map[string]string{"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_PROXY_AUTH": "required"}
	key := func(permission string) string {
		key, err := auth.Mint([]byte(environ["GATEWAY_JWT_SECRET"]), auth.Grant{Kind: auth.ServiceRole, Project: devdata.Project, Permissions: []string{permission}})
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	for _, c := range [][3]string{ // credential, path, expected output
		{key("admin"), "/admin/a", "It is allowed because of route /admin on line 2."},
		{key("locks.manage"), "/admin/a", "The route allows role service_role, with permission admin. It gets 403 because of route /admin on line 2. This path requires the 'admin' permission"},
		{key("locks.manage"), "/orders", "It is allowed because of GATEWAY_PROXY_AUTH. Project " + devdata.Project.String()},
		{key("locks.manage"), "/locks/a", "It is allowed."},
		{key("admin"), "/locks/a", "It gets 403."},
		{key("admin") + "x", "/admin", "It gets 401 because route /admin on line 2"},
		{"theirs", "/hooks", "It is allowed without being checked"},
	} {
		got := clitest.Printed(t, app, environ, c[0]+"\n", "policy", "explain", file, "--path", c[1], "--credential", "-")
		if clitest.WantTexts(t, got, c[2]); strings.Contains(got, c[0]) {
			t.Errorf("policy explain printed the credential: %s", got)
		}
	}
}

func TestPolicyExplain_SaysWhyAProjectIsDenied(t *testing.T) {
	environ := map[string]string{"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_UPSTREAM": "http://api"}
	key, err := auth.Mint([]byte(environ["GATEWAY_JWT_SECRET"]), auth.Grant{Kind: auth.ServiceRole, Project: devdata.Project})
	if err != nil {
		t.Fatal(err)
	}

	for text, wants := range map[string][]string{
		"unlisted_projects: deny": {"It gets 403 because of unlisted_projects.", "because unlisted_projects is deny"},
		"projects: {" + devdata.Project.String() + ": {suspended: fully}}": {"It gets 403 because of its project's entry on line 1.", "suspended fully"},
	} {
		environ["GATEWAY_POLICY_FILE"] = clitest.WritePolicy(t, text)
		clitest.WantTexts(t, clitest.Printed(t, app, environ, key, "policy", "explain", environ["GATEWAY_POLICY_FILE"], "--path", "/a", "--credential", "-"), wants...)
		clitest.WantTexts(t, clitest.Printed(t, app, environ, key, "key", "inspect"), `"can_manage_locks": false`, `"project_denied": true`)
	}
}

func TestPolicyCheck_SummarizesThePolicy(t *testing.T) {
	file := clitest.WritePolicy(t, `routes:
  /hooks: {auth: off}
  /account: {auth: {roles: [authenticated]}, alarm: false}
issuers: {https://login.example.test: {audience: api, project_claim: tid}}
plans: {pro: {locks_per_minute: 900}}
unlisted_projects: allow
projects: {`+devdata.Project.String()+`: {name: Shop, plan: pro}}`)
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file), "projects: Shop plans: pro issuers: https://login.example.test",
		"/account line 3, no alarm role authenticated", "public paths: /hooks")
	clitest.WantTexts(t, clitest.Printed(t, app, map[string]string{"GATEWAY_PROXY_AUTH": "optional"}, "", "policy", "check", file),
		"public paths: all other paths, /hooks")
}

func TestPolicyCheck_AcceptsExamplesFromTheManual(t *testing.T) {
	for _, name := range []string{"policy", "quotas", "plans", "model-billing", "upstreams", "usage"} {
		path := "docs/" + name + ".md"
		page, err := os.ReadFile("../../../../../" + path)
		blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1)
		if len(blocks) == 0 {
			t.Fatalf("%s contains no example policy: %v", path, err)
		}

		for _, block := range blocks {
			clitest.WantTexts(t, clitest.Printed(t, app, map[string]string{"GATEWAY_UPSTREAM": "http://api"}, "", "policy", "check", "--strict", clitest.WritePolicy(t, block[1])), "valid policy")
		}
	}
}

func TestPolicyCheck_Strict(t *testing.T) {
	const limit = "default: {requests_per_minute: 5}"
	for _, test := range []struct{ policy, variable, warning string }{
		{limit, "", ""},
		{"routes: {/: {upstream: http://a}}", "", ""},
		{"routes: {/: {upstream: http://a}}", "GATEWAY_UPSTREAM=http://b", "GATEWAY_UPSTREAM: has no effect"},
		{limit, "GATEWAY_PROXY_AUTH=off", "requests_per_minute: has no effect"},
		{"default: {requests_per_minute: 5, caller_requests_per_minute: 5}", "", "make it lower"},
	} {
		name, value, _ := strings.Cut(test.variable, "=")
		for _, flag := range []string{"--strict", "--strict=false"} {
			var out testkit.Log
			env := cli.Env{Environ: map[string]string{name: value}, Stdout: &out, Stderr: &out}
			err := app.Run(t.Context(), env, []string{"policy", "check", flag, clitest.WritePolicy(t, test.policy)})
			wantFailure := flag == "--strict" && test.warning != ""
			if (err != nil) != wantFailure || strings.Contains(out.String(), "warning:") != (test.warning != "") {
				t.Errorf("checking %s with %s %s: got error %v, want failure: %t and warning %q\n%s", test.policy, test.variable, flag, err, wantFailure, test.warning, &out)
			}
			clitest.WantTexts(t, out.String(), test.warning)
		}
	}
}

func TestPolicyCheck_IgnoresTrailingCommentInPolicyFileSetting(t *testing.T) {
	setting := clitest.WritePolicy(t, "blocked_ips: [192.0.2.1]") + "  # ours"
	clitest.WantTexts(t, clitest.Printed(t, app, map[string]string{"GATEWAY_POLICY_FILE": setting}, "", "policy", "check", setting), "192.0.2.1")
}
