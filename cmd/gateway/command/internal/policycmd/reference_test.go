package policycmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/testkit/refpage"
)

// patternNames maps the schema's patternProperties to their names on the reference page.
var patternNames = map[string]string{"^x-": "x-…", periodPattern(): "[caller_]{requests,credits}_per_PERIOD"}

// periodPattern returns a regular expression that matches exactly the numbered limits that the parser accepts, like requests_per_15m.
func periodPattern() string {
	numbered := regexp.MustCompile(`^requests_per_(\d+)([smh])$`)
	byUnit := map[string][]string{}
	for _, field := range limitdef.Names(limitdef.Limit.IsProjectThrottle) {
		if match := numbered.FindStringSubmatch(field); match != nil {
			number, unit := match[1], match[2]
			byUnit[unit] = append(byUnit[unit], number)
		}
	}

	numbers := func(unit string) string { return strings.Join(byUnit[unit], "|") }
	return fmt.Sprintf("^(caller_)?(requests|credits)_per_((%s)s|(%s)m|(%s)h)$", numbers("s"), numbers("m"), numbers("h"))
}

// policySection describes a mapping in the policy file and its section on the reference page.
type policySection struct {
	title, ref, intro string
	isRoute           bool     // true if inheritance differs from field to field
	namesOnly         bool     // true if another section describes the same fields
	guides            []string // each is a guide's path followed by the fields that it explains
}

var policySections = []policySection{{
	title: "Top level", ref: "#",
	intro: "All top-level fields are optional.",
	guides: []string{
		"quotas.md#which-limits-apply default", "plans.md plans", "policy.md projects", "edge.md#routes routes", "issuers.md issuers",
		"blocking.md#unlisted-projects unlisted_projects", "blocking.md#block-and-allow-ip-addresses blocked_ips",
		"plans.md#features-by-plan send_plan", "responses.md rate_limit_reset", "responses.md#errors-in-sdks error_format",
		"responses.md#fixed-headers response_headers", "responses.md#compression compress",
		"forwarding.md#headers-that-the-upstream-gets send_real_ip", "policy.md#yaml-in-the-policy x-…",
	},
}, {
	title: "Limits", ref: "#/definitions/plan",
	intro: "Under `default`, `plans.NAME` or `projects.UUID`. **Each field is inherited separately**: a project inherits it from its plan, and a plan\n" +
		"from `default`. To remove an inherited limit, set it to `unlimited` in the file or with `gateway project set`.\n\n" +
		"`unlimited` stands for the limit's maximum value, which is what piped output, JSON and the registry show. Because it's just a very high limit,\n" +
		"the store still tracks `requests_per_minute`, and `when_store_unavailable` still applies. To avoid that, set the limit in each plan that\n" +
		"needs it rather than in `default`.",
	guides: []string{
		"quotas.md#rate-limits requests_per_second requests_per_minute requests_per_hour [caller_]{requests,credits}_per_PERIOD",
		"quotas.md#concurrent-requests concurrent_requests caller_concurrent_requests",
		"model-billing.md#credits-for-any-period credits_per_second credits_per_minute credits_per_hour",
		"model-billing.md#credits-for-any-period caller_credits_per_second caller_credits_per_minute caller_credits_per_hour caller_credits_per_day",
		"quotas.md#limits-per-caller caller_requests_per_second caller_requests_per_minute caller_requests_per_hour caller_requests_per_day",
		"quotas.md#bursts burst", "quotas.md#daily-and-monthly-quotas requests_per_day requests_per_month used_up_status",
		"plans.md#credits credits_per_day credits_per_month", "plans.md#the-billing-day billing_day",
		"quotas.md#while-the-store-is-down when_store_unavailable when_usage_unavailable", "quotas.md#lock-requests locks_per_minute",
		"quotas.md#a-runaway-worker holder_reserve", "reference/limits.md#locks max_leases", "quotas.md#limits-per-route routes",
	},
}, {
	title: "Limits of a route or group", ref: "#/definitions/plan/properties/routes/additionalProperties", namesOnly: true,
	intro: "Under `default.routes.ROUTE` or `plans.NAME.routes.ROUTE`, where `ROUTE` can also be a group name. A plan inherits each field from\n" +
		"`default`. A nested route, like `/orders/export` under `/orders`, inherits each field that neither its plan nor `default` sets for\n" +
		"it, and shares that limit's counter. By default, there is no limit.\n\n" +
		"These fields work like the [limits above](#limits), but count only requests to the route or group. Here, the daily request limits also\n" +
		"count unbilled requests, and `credits_per_day` is a token bucket that refills evenly over a day.",
	guides: []string{
		"quotas.md#limits-per-route requests_per_second requests_per_minute requests_per_hour requests_per_day",
		"quotas.md#limits-per-caller caller_requests_per_second caller_requests_per_minute caller_requests_per_hour caller_requests_per_day",
		"quotas.md#rate-limits [caller_]{requests,credits}_per_PERIOD",
		"quotas.md#concurrent-requests concurrent_requests caller_concurrent_requests",
		"model-billing.md#credits-for-any-period credits_per_second credits_per_minute credits_per_hour credits_per_day",
		"model-billing.md#credits-for-any-period caller_credits_per_second caller_credits_per_minute caller_credits_per_hour caller_credits_per_day",
	},
}, {
	title: "Project", ref: "#/definitions/project",
	intro: "Under `projects.UUID`, which also accepts all [limits](#limits) except `routes`. The fields in this table aren't inherited.",
	guides: []string{
		"policy.md name", "plans.md plan", "blocking.md#suspend-a-project suspended", "blocking.md#revoked-keys revoked_keys",
		"blocking.md#a-projects-list allowed_ips",
	},
}, {
	title: "Route", ref: "#/definitions/route", isRoute: true,
	intro: "Under `routes.ROUTE`. \"Nested routes\" are the longer routes and the [patterns](../edge.md#routes-by-method-and-wildcards) that a plain route covers. For example, `/orders/export` and `GET /orders/*` are nested under `/orders`.",
	guides: []string{
		"edge.md#authentication-and-authorization auth", "blocking.md#a-routes-list allowed_ips",
		"edge.md#where-clients-send-keys key_header key_scheme key_query key_only", "upstreams.md#several-instances upstream",
		"edge.md#routes strip_prefix", "upstreams.md#timeouts timeout", "edge.md#the-upstreams-secret send_secret",
		"edge.md#when-api_ignores_method_field-is-safe api_ignores_method_field", "quotas.md#limits-per-route limit_groups",
		"plans.md#credits cost cost_header", "model-billing.md#the-cost-of-a-stream cost_field",
		"edge.md#free-routes billable", "quotas.md#requests-without-a-credential ip_requests_per_minute",
		"quotas.md#body-size max_body", "forwarding.md#buffering-request-bodies buffer_body",
		"cors.md#cors cors", "cors.md#if-your-api-handles-cors preflight",
		"hooks.md#where-filters-run filters", "status.md#routes-without-an-alarm alarm", "fencing.md#require-a-lock lock",
	},
}, {
	title: "Authorization", ref: "#/definitions/requirement",
	intro:  "Under `routes.ROUTE.auth`. Nested routes inherit these fields together, unless they set their own `auth`.",
	guides: []string{"edge.md#authentication-and-authorization roles projects permissions", "plans.md#features-by-plan plans"},
}, {
	title: "CORS", ref: "#/definitions/cors",
	intro:  "Under `routes.ROUTE.cors`. Nested routes inherit both fields together.",
	guides: []string{"cors.md#cors origins credentials"},
}, {
	title: "Issuer", ref: "#/definitions/issuer",
	intro:  "Under `issuers.ISSUER`. If you omit `rules`, put the fields of [a single rule](#rule-of-an-issuer) directly under the issuer.",
	guides: []string{"issuers.md#providers jwks_url jwks_file", "issuers.md#rules rules"},
}, {
	title: "Rule of an issuer", ref: "#/definitions/rule",
	intro: "Under `issuers.ISSUER`, or in each item of its `rules`. Rules don't inherit any fields.",
	guides: []string{
		"issuers.md#fields audience subjects claims scopes", "issuers.md#tokens-without-an-audience any_audience",
		"issuers.md#providers project project_claim", "issuers.md#rules role permissions",
	},
}}

func TestReference_Policy(t *testing.T) {
	page := reference{t: t}
	if err := json.Unmarshal([]byte(schema), &page.root); err != nil {
		t.Fatal(err)
	}
	if mappings := strings.Count(schema, `"properties":`); mappings != len(policySections) {
		t.Fatalf("the schema has %d mappings with fields, but the page has %d sections", mappings, len(policySections))
	}

	var sections strings.Builder
	for _, p := range policySections {
		sections.WriteString(page.section(p))
	}
	refpage.Check(t, "policy.md", map[string]string{"fields": sections.String()})
}

// reference turns the schema into Markdown.
type reference struct {
	t    *testing.T
	root schemaNode
}

func (r reference) section(p policySection) string {
	columns := []string{"Field", "Values", "Default", "Meaning"}
	if p.isRoute {
		columns = append(columns, "Inherited")
	}
	rows := [][]string{columns}

	unlisted := r.fields(p)
	for _, line := range p.guides {
		guide, names, _ := strings.Cut(line, " ")
		for name := range strings.FieldsSeq(names) {
			field, exists := unlisted[name].(schemaNode)
			if !exists {
				r.t.Fatalf("section %q lists %s, but the schema has no such field there", p.title, name)
			}
			delete(unlisted, name)

			meaning, preset := meaningAndDefault(resolve(r.t, r.root, field))
			row := []string{refpage.Link(refpage.Code(name), "docs/"+guide), strings.Join(r.values(field), ", "), preset, meaning}
			if p.isRoute {
				row = append(row, routeInheritance(name, meaning))
			}
			rows = append(rows, row)
		}
	}

	for name, value := range unlisted {
		if field, _ := value.(schemaNode); field["$ref"] == nil { // with a $ref, it's described in another section
			r.t.Errorf("add %s to the guides of section %q", name, p.title)
		}
	}

	body := refpage.Table(joinFamilies(rows))
	if p.namesOnly {
		body = nameList(joinFamilies(rows[1:]))
	}
	return fmt.Sprintf("\n## %s\n\n%s\n\n%s", p.title, p.intro, body)
}

// nameList returns the first column of rows as a Markdown list.
func nameList(rows [][]string) string {
	var list strings.Builder
	for _, row := range rows {
		fmt.Fprintf(&list, "- %s\n", row[0])
	}
	return list.String()
}

// anyPeriod replaces the period in a limit's description, so that the description fits the whole family.
var anyPeriod = strings.NewReplacer(
	"a second", "that period", "a minute", "that period", "an hour", "that period",
	"per second", "in that period", "per minute", "in that period", "per hour", "in that period",
)

// joinFamilies merges adjacent rows that differ only in their period, like requests_per_second and requests_per_hour.
func joinFamilies(rows [][]string) (joined [][]string) {
	const meaning = 3 // column index
	general := func(row []string) []string {
		row = slices.Clone(row)
		row[meaning] = anyPeriod.Replace(row[meaning])
		return row
	}

	for _, row := range rows {
		last := len(joined) - 1
		if last < 0 || !slices.Equal(general(row)[1:], general(joined[last])[1:]) {
			joined = append(joined, row)
			continue
		}
		joined[last] = general(joined[last])
		joined[last][0] += ", " + row[0]
	}
	return joined
}

// fields returns a section's fields, keyed by their names on the page.
func (r reference) fields(p policySection) schemaNode {
	node := r.root
	if p.ref != "#" {
		node = resolve(r.t, r.root, schemaNode{"$ref": p.ref})
	}

	named, _ := node["properties"].(schemaNode)
	fields := maps.Clone(named)
	patterns, _ := node["patternProperties"].(schemaNode)
	for pattern, field := range patterns {
		if patternNames[pattern] == "" {
			r.t.Fatalf("the schema has the pattern %s, but patternNames has only %q", pattern, patternNames)
		}
		fields[patternNames[pattern]] = field
	}
	return fields
}

// values returns the kinds of value that a node allows.
func (r reference) values(value any) (kinds []string) {
	node, _ := value.(schemaNode)
	if i := slices.IndexFunc(policySections, func(p policySection) bool { return p.ref == node["$ref"] }); i >= 0 {
		title := policySections[i].title
		return []string{fmt.Sprintf("[%s](#%s)", title, strings.ReplaceAll(strings.ToLower(title), " ", "-"))}
	}

	node = resolve(r.t, r.root, node)
	for _, choice := range slices.Concat(itemsOf(node["anyOf"]), itemsOf(node["allOf"])) {
		kinds = append(kinds, r.values(choice)...)
	}
	for _, literal := range slices.Concat(itemsOf(node["enum"]), itemsOf(node["const"])) {
		kinds = append(kinds, fmt.Sprintf("`%v`", literal))
	}
	for _, name := range itemsOf(node["type"]) {
		if name != "null" {
			kinds = append(kinds, r.typeText(name, node))
		}
	}

	if kinds == nil {
		return []string{"anything"}
	}
	return kinds
}

func (r reference) typeText(name any, node schemaNode) string {
	switch name {
	case "boolean":
		return "`true`, `false`"
	case "integer":
		return fmt.Sprintf("%.0f to %.0f", node["minimum"], node["maximum"])
	case "array":
		if most, has := node["maxItems"]; has {
			return fmt.Sprintf("a list of up to %v items", most)
		}
		return "a list"
	case "object":
		if entry, _ := node["additionalProperties"].(schemaNode); entry["$ref"] != nil {
			return "a mapping to " + r.values(entry)[0]
		}
		return "a mapping"
	}

	if most, has := node["maxLength"]; has {
		return fmt.Sprintf("up to %v characters", most)
	}
	if examples := itemsOf(node["examples"]); examples != nil && node["type"] == "string" {
		return fmt.Sprintf("a string like `%v`", examples[0])
	}
	return "a string"
}

// itemsOf returns a schema keyword's value as a list. The keyword may be absent, a single value or a list.
func itemsOf(value any) []any {
	if list, isList := value.([]any); isList || value == nil {
		return list
	}
	return []any{value}
}

// defaultSentence matches the last sentence of a description if it states the field's default in words.
var defaultSentence = regexp.MustCompile(` (?:By default,(?: there is)?|The default(?: is)?|This field is) ([^.]+)\.$`)

func meaningAndDefault(field schemaNode) (meaning, preset string) {
	meaning = fmt.Sprint(field["description"])
	if value, has := field["default"]; has {
		return meaning, fmt.Sprintf("`%v`", value)
	}
	if sentence := defaultSentence.FindStringSubmatch(meaning); sentence != nil {
		return strings.TrimSuffix(meaning, sentence[0]), sentence[1]
	}
	return meaning, "–"
}

func routeInheritance(name, meaning string) string {
	reachesBelow := strings.Contains(meaning, "Nested routes inherit") || strings.Contains(meaning, "Nested routes run")
	switch {
	case reachesBelow && routeFields[name].isBaseOnly:
		return "yes; patterns can't set it"
	case reachesBelow:
		return "yes"
	case routeFields[name].isBaseOnly:
		return "by patterns, which can't set it"
	case strings.Contains(meaning, "Patterns inherit"):
		return "by patterns; `refuse` by plain routes too"
	}
	return "no"
}
