package policy

import (
	"fmt"
	"strings"
	"testing"
)

// inIssuer returns a policy with the given lines in an issuer, starting at line 3.
func inIssuer(lines string) string {
	return "issuers:\n  https://a.test:\n    " + strings.ReplaceAll(lines, "PROJECT", billing.String()) + "\n"
}

// inRule returns a policy with the given fields in an issuer rule on line 4.
func inRule(fields string) string {
	return inIssuer("rules:\n    - {project: PROJECT, " + fields + "}")
}

// wantWarnings checks that each policy loads with the expected warning. A value of "LINE: TEXT" means exactly one
// warning, on that line and containing that text. An empty value means no warnings.
func wantWarnings(t *testing.T, wants map[string]string) {
	t.Helper()
	for text, want := range wants {
		policy, err := Parse("p", []byte(text))
		line, cause, _ := strings.Cut(want, " ")
		got := strings.Join(policy.Warnings(), "\n")
		matches := strings.HasPrefix(got, "p:"+line) && strings.Contains(got, cause) && !strings.Contains(got, "\n")
		if err != nil || matches != (want != "") || (got == "") != (want == "") {
			t.Errorf("warnings for %q\ngot:  %s (error: %v)\nwant: %s", text, got, err, want)
		}
	}
}

func TestSuspiciousValues_AreRejectedInIssuersAndRules(t *testing.T) {
	for value, cause := range map[string]string{
		"api,web": "as a list", "api;web": "as a list", "api web": "as a list", `"[api]"`: "pattern",
		"$AUDIENCE": "variable", "$audience": "variable", `"$AUDIENCE"`: "variable", "api-$STAGE": "variable", "$(cat aud)": "variable",
		`"%AUDIENCE%"`: "variable", `"{{ .Values.aud }}"`: "variable", "<your-api>": "placeholder",
		"api-*": "pattern", "^api": "pattern", "(api|web)": "pattern", "api.+": "pattern", `"{api,web}"`: "pattern", "api[0-9]": "pattern",

		`"CN=a,O=b"`: "", "CN=a,O=b": "", `"api, web"`: "", "auth0|4711": "", "renovate[bot]": "", "HOST$": "", "!!str $AUDIENCE": "",
		`"{6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11}"`: "", "https://[::1]/odata/$metadata": "", "repo:a/b:ref:refs/heads/main": "",
	} {
		inline := inIssuer("audience: " + value + "\n    project: PROJECT")
		inRules := inIssuer("rules:\n    - audience: " + value + "\n      project: PROJECT")
		if cause == "" {
			wantWarnings(t, map[string]string{inline: "", inRules: ""})
			continue
		}
		wantErrors(t, map[string]string{inline: "3: " + cause, inRules: "4: " + cause})
	}
}

func TestSuspiciousValues_AreRejectedInEveryIssuerField(t *testing.T) {
	const valid = "\n    audience: api\n    project: PROJECT"
	wantErrors(t, map[string]string{
		"issuers:\n  https://a.test/{tenantid}: {audience: api, project_claim: tid}": "2: pattern",
		inIssuer("project_claim: $.app.project\n    audience: api"):                  "3: pattern",
		inIssuer("subjects: a,b" + valid):                                            "3: as a list",
		inIssuer("subjects:\n    - a\n      - b" + valid):                            "4: as a list",
		inIssuer("jwks_url: https://$HOST/keys" + valid):                             "3: variable",
	})
}

func TestWarnings_InEveryField(t *testing.T) {
	const valid = "\n    audience: api\n    project: PROJECT"
	wantWarnings(t, map[string]string{
		inIssuer("permissions: [locks.manage]" + valid):                              "2: only service_role can use locks",
		inRule("audience: a, subjects: a, role: service_role, permissions: locks"):   "4: did you mean locks.manage?",
		inRule("audience: a, claims: {groups: [Domain Admins]}, permissions: ['*']"): "",
		inRule("audience: a, claims: {country: 'NO', beta: !!str on}"):               "",
		inProject("revoked_keys: [key_2025_*]"):                                      "3: revokes no other",
		inProject(`revoked_keys: ["${LEAKED}"]`):                                     "3: revokes no other",
		inProject("name: $CUSTOMER"):                                                 "3: variable",
		inProject("name: Müller, Söhne & Co. ($5 plan)"):                             "",
		inProject(""):   "2: has no fields",
		inProject("{}"): "",
		"projects:\n  00000000-0000-0000-0000-000000000000: {suspended: true}": "2: no effect",
		"plans:\n  free:\n  pro: {max_leases: 1}":                              "2: has no fields",
		"plans:\n  default: {max_leases: 1}":                                   "2: only to projects that specify it",
		"plans:\n  pro,team: {max_leases: 1}":                                  "2: not a list",
		"default:\nplans:\nprojects:\nroutes:\nissuers:":                       "",
	})
}

func TestRoutes_RejectThoseThatProtectLessThanTheySeemTo(t *testing.T) {
	wants := map[string]string{}
	for route, want := range map[string]string{
		"/admin,/internal: {auth: required}":     "2: not a list",
		`"/admin,/internal": {auth: required}`:   "2: not a list",
		"/admin,internal: {auth: required}":      "2: not a list",
		"/admin$: {auth: required}":              "2: isn't a regular expression",
		"/admin/.+: {auth: required}":            "2: isn't a regular expression",
		"/$PREFIX/admin: {auth: required}":       "2: variable",
		"/admin:\n  /internal: {auth: required}": "2: has no fields",
	} {
		wants["routes:\n  "+route] = want
	}
	wantErrors(t, wants)
}

func TestWarnings_InRoutes(t *testing.T) {
	wants := map[string]string{}
	for route, want := range map[string]string{
		"!!str /admin,/internal: {auth: required}":        "",
		"/a: {upstream: http://a/*}":                      "2: the gateway appends the request path",
		"/a: {upstream: http://a/$1}":                     "2: the gateway appends the request path",
		"/a: {upstream: http://a/$BASE}":                  "2: variable",
		"/a: {key_header: $HEADER}":                       "2: variable",
		"/odata/$metadata: {upstream: 'http://[::1]/$b'}": "",
		`"/a,b": {}`: "",
	} {
		wants["routes:\n  "+route] = want
	}
	wantWarnings(t, wants)
}

func TestRules_Errors(t *testing.T) {
	const rule = "\n    - {audience: api, project: PROJECT}"
	wantErrors(t, map[string]string{
		inIssuer("role: authenticated\n    rules:" + rule): "3: can't be combined with rules",
		inIssuer("rules:"):                       "3: write [] to deny all callers",
		inIssuer("rules: {audience: api}"):       "3: begin each rule with a dash",
		inIssuer("rules:" + rule + "\n    - {}"): "5: audience is missing",
		inIssuer("rules:" + rule + strings.Replace(rule, "}", ", subjects: a}", 1)): "5: the one on line 4 matches all its tokens",
		inIssuer("jwks_file: a\n    jwks_url: https://a\n    rules:" + rule):        "2: both jwks_url and jwks_file",
		inIssuer("jwks_file: https://a/keys\n    rules:" + rule):                    "3: use jwks_url",
		inIssuer("jwks_file: ~/keys.json\n    rules:" + rule):                       "3: ~",
		inRule("audience: a, role: service_role"):                                   "4: needs subjects or claims",
		inRule("audience: a, role: service_role, claims: {}"):                       "4: contains no claim",
		inRule("audience: a, claims: "):                                             "4: contains no claim",
		inRule("audience: a, claims: {groups: }"):                                   "4: is empty; write a value or a list",
		inRule("audience: a, claims: {realm: {roles: a}}"):                          "4: with dots",
		inRule("audience: a, claims: {ref: 'refs/*'}"):                              "4: wildcard",
		inRule("audience: a, claims: {ver: 2.0}"):                                   "4: in quotes",
		inRule("audience: a, claims: {email_verified: yes}"):                        "4: write true or false",
		inRule("audience: a, claims: {is_anonymous: No}"):                           "4: write true or false",
		inRule("audience: a, claims:{groups: a}"):                                   "4: a colon and a space",
		inRule("audience: a, claims: {id: 007}"):                                    "4: in quotes",
		inRule("audience: a, permissions: "):                                        "4: write a value or a list, or [] for none",
		inRule("audience: a, permissions: 'a,b'"):                                   "4: as a list",
		inRule("audience: a, permissions: [locks.*]"):                               "4: wildcard",
		inRule("audience: a, permissions: [*]"):                                     "4: needs quotes",
		inRule("audience: a, jwks_url: https://a"):                                  "4: unknown field",
	})
}

func TestKeyFile_PathIsRelativeToPolicyFile(t *testing.T) {
	policy, err := Parse("/etc/gateway/policy.yaml", []byte(inIssuer("{jwks_file: keys.json, rules: []}")))
	if err != nil || policy.Issuers()[0].JWKSFile != "/etc/gateway/keys.json" {
		t.Errorf("relative jwks_file: got issuers %+v and error %v, want /etc/gateway/keys.json", policy.Issuers(), err)
	}
}

func TestErrors_NameTheCause(t *testing.T) {
	wants := map[string]string{
		"default: {requests_per_minute: 30,000}":              "1: without separators",
		"default:\n  requests_per_minute: 30,000":             "2: without separators",
		"default: {requests_per_minute: 1_000}":               "1: without separators",
		"default: {requests_per_minute: 30 000}":              "1: without separators",
		`default: {requests_per_minute: "600"}`:               "1: without quotes",
		"default: {requests_per_minute: 0600}":                "1: write it without leading zeros",
		"default: {requests_per_minute: -1}":                  "1: for no limit",
		"default: {requests_per_minute: $LIMIT}":              "1: variable",
		"default: {requests_per_week: 5}":                     "1: convert the number and use requests_per_",
		"default: {caller_requests_per_month: 5}":             "1: is a day; use caller_requests_per_day",
		"default: {requests_per_user: 5}":                     "1: this limit doesn't exist",
		"routes: {/: {ip_requests_per_day: 10000}}":           "1: this limit doesn't exist; here you can use ip_requests_per_minute",
		"routes: {/: {ip_requests_per_hour: 100}}":            "1: this limit doesn't exist",
		"routes: {/: {ip_requests_per_second: 5}}":            "1: convert the number and use ip_requests_per_minute",
		"error_format: openai":                                "1: flat or nested",
		"rate_limit_reset: delta":                             "1: unix or seconds",
		"default:\n  max_leases:\u00a05":                      "2: no-break space",
		"default: {suspended: true}":                          "1: here you can use billing_day, burst, caller_concurrent_requests, ",
		"routes:\n  /a: {auth:service_role}":                  "2: as in auth: VALUE",
		"routes:\n  /a:\n    upstream: http://a:1,http://b:1": "3: as a list",
		"routes:\n  /a:\n    upstream: http://a, http://b":    "3: as a list",
		"routes:\n  /a: {upstream: http://a,http://b}":        "2: as a list",
		"routes:\n  /a: {auth=service_role}":                  "2: as in auth: VALUE",
		"routes:\n  /a:\n    auth:service_role":               "3: as in auth: VALUE",
		inProject("name:a\n    suspended: true"):              "3: a colon and a space",
		inProject("name: a\n    suspended:true"):              "4: a colon and a space",
		inProject("{name: Acme, Inc}"):                        "3: a comma starts a new field; write several values",
		inProject("plan: gold") + "plans: {a: {}, b: {}}":     "3: use a or b",
		inProject("revoked_keys: [a]\n    revoked_keys: [b]"): "4: merge the two",
		inRule("audience: api,web"):                           "4: as a list",
		inIssuer("{rules: [], rule: []}"):                     "3: did you mean rules?",
		inIssuer("{audience: a, project: [PROJECT]}"):         "3: one project id",
		inIssuer("{audience: a, project: $ID}"):               "3: variable",
		"projects:\n  '*': {suspended: true}":                 "2: can't contain wildcards",
	}
	wantErrors(t, wants)
	for text := range wants {
		if _, err := Parse("p", []byte(text)); strings.Contains(fmt.Sprint(err), "remove") {
			t.Errorf("the error suggests removing something, which could loosen the policy: %v", err)
		}
	}
}

func TestAnchors_ReportEmptyMergesAndAnchorsUsedAsAliases(t *testing.T) {
	const strict = "x-strict: &strict {auth: service_role}\n"
	const admin = strict + "routes:\n  /admin:\n    "
	wantErrors(t, map[string]string{
		admin + "<<: &strict":                                        "4: write *strict",
		admin + "<<: &strict\n    upstream: http://a":                "4: write *strict",
		admin + "{<<: [&strict ], upstream: http://a}":               "4: write *strict",
		strict + "routes:\n  /admin: &strict":                        "3: write *strict",
		strict + "x-admin: &admin {<<: &strict }":                    "2: write *strict",
		"x-keys: &leaked [k]\n" + inProject("revoked_keys: &leaked"): "4: write *leaked",
	})
	wantWarnings(t, map[string]string{
		admin + "<<: &other":                              "4: write *other",
		admin + "<<:\n    upstream: http://a":             "4: << has no value",
		admin + "<<: #strict":                             "4: << has no value",
		strict + "routes:\n  /a: &strict\n    auth: off":  "3: redefines the anchor on line 1 instead of including it",
		"x-strict: &strict\nroutes: {/a: {<<: *strict}}":  "1: indent its fields",
		inProject("revoked_keys: &leaked"):                "3: write *leaked",
		admin + "<<: *strict":                             "",
		admin + "<<: &own {auth: deny}\n  /b: {<<: *own}": "",
	})
}

func TestAnchors_SuggestXPrefixForUnknownField(t *testing.T) {
	wantErrors(t, map[string]string{
		"defaults: &free {requests_per_day: 5}":                "1: start its name with x-",
		"templates:\n  - &free {requests_per_day: 5}":          "1: start its name with x-",
		"shared: {plans: {free: &free {requests_per_day: 5}}}": "1: start its name with x-",
	})
}

func TestScopes_Mistakes(t *testing.T) {
	const rule = "\n    - {audience: api, project: PROJECT, scopes: "
	wantWarnings(t, map[string]string{
		inRule("audience: a, claims: {scope: orders:write}"): "4: the rule's scopes field",
		inRule("audience: a, claims: {scp: [a, b]}"):         "4: the rule's scopes field",
		inIssuer("rules:" + rule + "[a, b]}" + rule + "a}"):  "",
	})
	wantErrors(t, map[string]string{
		inIssuer("rules:" + rule + "a}" + rule + "[a, b]}"):  "5: matches all its tokens first",
		inRule("audience: a, scopes: []"):                    "4: restricts nothing",
		inRule("audience: a, scopes: a b"):                   "4: as a list",
		inRule("audience: a, scopes: 'a b'"):                 "4: a scope must be a single word",
		inRule("audience: a, scopes: ['orders:*']"):          "4: wildcard",
		inRule("audience: a, scopes: a, role: service_role"): "4: needs subjects or claims",
		inIssuer("scopes: a\n    rules:" + rule + "a}"):      "3: can't be combined with rules",
	})
}

func TestAnyAudience_Mistakes(t *testing.T) {
	const anyOrders = "{any_audience: true, project: PROJECT, scopes: orders}"
	const apiOrders = "{audience: api, project: PROJECT, scopes: orders}"
	wantWarnings(t, map[string]string{
		inRule("any_audience: true"):                       "4: accepts every token",
		inIssuer("{any_audience: true, project: PROJECT}"): "2: accepts every token",
		inRule("any_audience: true, claims: {azp: shop}"):  "",
		inRule("any_audience: true, subjects: a"):          "",
		inRule("any_audience: false, audience: a"):         "",
		inRules(apiOrders, anyOrders):                      "",
	})
	wantErrors(t, map[string]string{
		inRule("any_audience: true, audience: a"):                     "4: both audience and any_audience",
		inRule("any_audience: true, audience: []"):                    "4: both audience and any_audience",
		inRule("any_audience: true, role: service_role, subjects: a"): "4: any_audience isn't allowed",
		inRule("any_audience: false"):                                 "4: audience is missing",
		inRule("any_audience: yes"):                                   "4: true or false",
		inRules(anyOrders, apiOrders):                                 "5: matches all its tokens first",
		inRules(anyOrders, anyOrders):                                 "5: matches all its tokens first",
		inIssuer("any_audience: true\n    rules: []"):                 "3: can't be combined with rules",
	})
}

func TestUnknownField_SuggestsCommonLimits(t *testing.T) {
	const usual = "unknown field; the usual limits are requests_per_minute, requests_per_day and "
	for _, guess := range []string{"rate_limit: 10", "rateLimit: 10", "limits: {}", "quota: 10", "rps: 10", "max_requests: 10"} {
		wantErrors(t, map[string]string{
			guess:                           "1: " + usual + "locks_per_minute, which go under default",
			"default: {" + guess + "}":      "1: " + usual + "locks_per_minute; see docs/reference/policy.md#limits",
			inProject(guess):                "3: " + usual + "locks_per_minute; see",
			"routes: {/a: {" + guess + "}}": "1: " + usual + "caller_requests_per_minute, which go under routes in a plan",
			"routes: {/a: {auth: required}}\ndefault: {routes: {/a: {" + guess + "}}}": "2: " + usual + "caller_requests_per_minute; see",
		})
	}
}

func TestUnknownField_PointsToAuthForRequirements(t *testing.T) {
	const want = "1: this field goes inside auth"
	wantErrors(t, map[string]string{
		"routes: {/a: {auth: service_role, permissions: [read]}}": want,
		"routes: {/a: {auth: required, role: service_role}}":      want,
		"routes: {/a: {plans: [pro]}}":                            want,
		"routes: {/a: {plans: {pro: {}}}}":                        "1: check its spelling and indentation",
	})
}

func TestUnknownField_StillSuggestsLessCommonFields(t *testing.T) {
	wantErrors(t, map[string]string{
		"routes: {/a: {body_limit: 1MB}}":          "1: max_body",
		"routes: {/a: {ip_rate_limit: 3}}":         "1: ip_requests_per_minute",
		"routes: {/a: {auth: off, rate_limit: 3}}": "1: ip_requests_per_minute",
		"default: {concurrency_limit: 3}":          "1: concurrent_requests",
		"default: {monthly_quota: 3}":              "1: requests_per_month",
		"default: {burst_limit: 3}":                "1: burst,",
		"rate_limit_headers: unix":                 "1: rate_limit_reset",
	})
}
