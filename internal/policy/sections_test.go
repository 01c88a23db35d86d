package policy

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
)

// wantErrors checks that each policy fails with exactly one error. A value of "LINE: TEXT" gives the error's line
// and some text that it must contain.
func wantErrors(t *testing.T, wants map[string]string) {
	t.Helper()
	for text, want := range wants {
		_, err := Parse("p", []byte(text))
		line, cause, _ := strings.Cut(want, " ")
		if got := fmt.Sprint(err); !strings.Contains(got, "p:"+line) || !strings.Contains(got, cause) || strings.Contains(got, "\n") {
			t.Errorf("error for %.200q\ngot:  %s\nwant: %s", text, got, want)
		}
	}
}

func TestPlans_OverrideDefaultsButNotProjectLimits(t *testing.T) {
	policy := parse(t, inProject("{plan: pro, locks_per_minute: 1}")+`
plans:
  pro: {locks_per_minute: 2, holder_reserve: 0, caller_requests_per_minute: 3, requests_per_day: 8, caller_requests_per_day: 6, used_up_status: 402}
default: {locks_per_minute: 4, holder_reserve: 5, caller_requests_per_minute: 6, max_leases: 7, requests_per_month: 9000000000}`)
	want := Limits{
		LocksPerMinute: 1, CallerRequestsPerMinute: 3, MaxLeases: 7, RequestsPerDay: 8, RequestsPerMonth: 9e9,
		WhenUnavailable: Allow, WhenUsageUnavailable: Allow, CallerRequestsPerDay: 6, UsedUpStatus: 402,
	}
	if got := policy.Project(billing); got.Limits != want || got.Plan != "pro" {
		t.Errorf("got project %+v, want plan pro and limits %+v", got, want)
	}
	const explained = "[{locks_per_minute 1 project} {holder_reserve 0 plan pro} {max_leases 7 default} {requests_per_minute unlimited built in} " +
		"{caller_requests_per_minute 3 plan pro} {when_store_unavailable allow built in} " +
		"{requests_per_day 8 plan pro} {requests_per_month 9000000000 default} {caller_requests_per_day 6 plan pro} {when_usage_unavailable allow built in} " +
		"{used_up_status 402 plan pro} {credits_per_day unlimited built in} {credits_per_month unlimited built in} {billing_day 1 built in} {burst unlimited built in}]"
	if got := fmt.Sprint(policy.Explain(billing)); got != explained {
		t.Errorf("Explain: got %s, want %s", got, explained)
	}
	wantErrors(t, map[string]string{
		inProject("plan: Pro") + "plans: {pro: }": `3: unknown plan "Pro"`,
		inProject(`plan: ""`):                     "3: must not be empty",
		inProject("used_up_status: 403"):          "3: must be the number 402 or 429, not 403",
		inProject("used_up_status: '402'"):        "3: must be the number 402 or 429, not the text",
		"plans:\n  pro: {suspended: true}":        "2: unknown field",
	})
}

// withoutSources clears the routes' records of which route set each forwarding field.
func withoutSources(routes []Route) []Route {
	for i := range routes {
		routes[i].upstreamSources, routes[i].keySources = nil, nil
	}
	return routes
}

func TestRoutes(t *testing.T) {
	got := parse(t, `routes:
  /: {}
  /.well-known/: {auth: off, upstream: "http://a"}
  /files: {auth: service_role, key_header: apikey, upstream: [http://a:1, http://b:1], strip_prefix: true}`).Routes()
	want := []Route{
		{Prefix: "/", Line: 2, Plain: true},
		{Prefix: "/.well-known", Auth: "off", AuthFrom: "/.well-known", Upstream: []string{"http://a"}, Line: 3},
		{Prefix: "/files", Auth: "service_role", AuthFrom: "/files", KeyHeader: "apikey", Upstream: []string{"http://a:1", "http://b:1"}, StripPrefix: true, Line: 4},
	}
	if !reflect.DeepEqual(withoutSources(got), want) {
		t.Errorf("Routes() = %+v, want %+v", got, want)
	}
	const routes = "routes:\n  "
	wantErrors(t, map[string]string{
		routes + "a:":                        "2: must begin with /",
		routes + "/a/*:":                     "2: write /a",
		routes + "/a/:id:":                   "2: write /a/{id}",
		routes + "/a/../b:":                  "2: end with a dot",
		routes + "//a:":                      "2: may be empty",
		routes + "/%61:":                     "2: may contain only",
		routes + "/Locks/a:":                 "2: /locks can't be a route",
		routes + "/a: {}\n  /A/: {}":         "3: duplicate of line 2",
		routes + "/a: {auth: false}":         "2: must be off, optional, required, service_role, deny or",
		routes + "/a: {key_header: api key}": "2: name of a header",
		routes + "/a: {key_header: Cookie}":  "2: name of a header",
		routes + "/a: {upstream: []}":        "2: empty list",
		routes + "/a:\n    upstream: ${API}": "3: not expanded",
		routes + "/a:\n    upstream: a:5000": "3: http",
	})
}

func TestRoutes_ParseKeySchemeKeyQueryAndSendSecret(t *testing.T) {
	got := parse(t, "routes: {/a: {key_scheme: Api-Key, key_query: 'auth[key]', send_secret: true}, /b: {key_scheme: None}}").Routes()
	want := []Route{
		{Prefix: "/a", KeyScheme: "Api-Key", KeyQuery: "auth[key]", SendSecret: true, Line: 1},
		{Prefix: "/b", KeyScheme: KeySchemeNone, Line: 1},
	}
	if !reflect.DeepEqual(withoutSources(got), want) {
		t.Errorf("Routes() = %+v, want %+v", got, want)
	}

	const route = "routes:\n  /a: "
	wantErrors(t, map[string]string{
		route + "{key_scheme: NTLM}":           "2: doesn't send a key",
		route + "{key_scheme: 'Token:'}":       "2: the word before the key",
		route + "{key_scheme: 'Token abc'}":    "2: the word before the key",
		route + "{key_scheme: [Token, Basic]}": "2: must be text",
		route + "{key_scheme: $SCHEME}":        "2: variable",
		route + "{key_query: '?api_key'}":      "2: only the name",
		route + "{key_query: api_key=}":        "2: only the name",
		route + "{key_query: ''}":              "2: must not be empty",
		route + "{send_secret: yes}":           "2: true or false",
	})
}

func TestIssuers(t *testing.T) {
	got := parse(t, `issuers:
  https://a.test/: {audience: api, project_claim: tid}
  b: {jwks_url: "https://b.test/keys", audience: [x, y], project: `+billing.String()+`, role: service_role, subjects: [s], permissions: []}`).Issuers()
	want := []auth.Issuer{
		{Name: "https://a.test/", Audiences: []string{"api"}, ProjectClaim: "tid", Role: auth.AuthUser, Line: 2},
		{
			Name: "b", JWKSURL: "https://b.test/keys", Audiences: []string{"x", "y"}, Project: billing,
			Role: auth.ServiceRole, Subjects: []string{"s"}, Permissions: []string{}, Line: 3,
		},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("Issuers() = %+v, want %+v", got, want)
	}
	const valid = "issuers:\n  https://a.test:\n    audience: api\n    project_claim: tid\n    "
	wantErrors(t, map[string]string{
		strings.Replace(valid, "audience: api", "", 1):                  "2: audience is missing",
		strings.Replace(valid, "project_claim: tid", "", 1):             "2: either project or project_claim",
		strings.Replace(valid, "https", "http", 1):                      "2: add jwks_url",
		strings.Replace(valid, "test", "test/.well-known/jwks.json", 1): "2: use the iss claim",
		valid + "project: " + billing.String():                          "2: either project or project_claim",
		valid + "project: billing":                                      "5: not a project id",
		valid + "role: service_role":                                    "2: needs subjects",
		valid + "role: platform":                                        "5: must be authenticated",
		valid + "subjects:":                                             "5: is empty; write a value or a list",
		valid + "subjects: a, b":                                        "5: has a comma",
		valid + "subjects: [“a”]":                                       "5: stray",
		valid + `subjects: ["repo:a/b:*"]`:                              "5: wildcard or pattern",
		valid + `subjects: [!!str repo:a/b:*]`:                          "2: can't contain wildcards",
		valid + "jwks_url: http://a.test/keys":                          "5: not safe",
	})
}

func TestCallerLimit_WarnsWhereItHasNoEffect(t *testing.T) {
	p, err := Parse("p", []byte(`projects:
  00000000-0000-4000-8000-000000000001: {plan: pro, caller_requests_per_minute: 5000}
  00000000-0000-4000-8000-000000000002: {plan: pro, caller_requests_per_minute: 4999}
  00000000-0000-4000-8000-000000000003: {plan: pro, caller_requests_per_minute: 1000000000}
  00000000-0000-4000-8000-000000000004: {plan: free}
plans:
  free: {requests_per_minute: 100}
  pro: {requests_per_minute: 5000}
default: {caller_requests_per_minute: 300}
unlisted_projects: allow`))
	want := []string{
		"p:2: projects.00000000-0000-4000-8000-000000000001: caller_requests_per_minute (5000) has no effect; make it lower than requests_per_minute (5000)",
		"p:7: plans.free: caller_requests_per_minute (300) has no effect; make it lower than requests_per_minute (100)",
	}
	if err != nil || !reflect.DeepEqual(p.Warnings(), want) {
		t.Errorf("got warnings %q and error %v, want %q", p.Warnings(), err, want)
	}
}

func TestNilPolicy_IsEmpty(t *testing.T) {
	var p *Policy
	if n := p.Projects() + len(p.IDs()) + len(p.Routes()) + len(p.Issuers()) + len(p.Warnings()); n != 0 {
		t.Errorf("nil policy: got %d entries, want 0", n)
	}
}

func TestHolderReserve_IsZeroUnlessSet(t *testing.T) {
	for _, c := range []struct {
		name                string
		own, plan, defaults string
		want                int64
		source              string
	}{
		{
			name: "nothing set",
			want: 0, source: "built in",
		},
		{
			name: "only a quota",
			own:  "locks_per_minute: 2400",
			want: 0, source: "built in",
		},
		{
			name: "set in the defaults",
			own:  "locks_per_minute: 2400", defaults: "holder_reserve: 600",
			want: 600, source: "default",
		},
		{
			name: "set to zero in the plan",
			plan: "holder_reserve: 0", defaults: "holder_reserve: 600",
			want: 0, source: "plan pro",
		},
		{
			name: "set in the project",
			own:  "holder_reserve: 7", plan: "locks_per_minute: 2400",
			want: 7, source: "project",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := inProject("{plan: pro, "+c.own+"}") + "plans: {pro: {" + c.plan + "}}\ndefault: {" + c.defaults + "}"
			policy := parse(t, text)
			if got := policy.Project(billing).HolderReserve; got != c.want {
				t.Errorf("%s\nhas a reserve of %d, want %d", text, got, c.want)
			}

			want := Explanation{"holder_reserve", fmt.Sprint(c.want), c.source}
			if got := policy.Explain(billing); !slices.Contains(got, want) {
				t.Errorf("%s\nexplains the project as %v, want %v", text, got, want)
			}
			if got := policy.ExplainPlan("pro"); c.own == "" && !slices.Contains(got, want) {
				t.Errorf("%s\nexplains the plan as %v, want %v", text, got, want)
			}
		})
	}
}
