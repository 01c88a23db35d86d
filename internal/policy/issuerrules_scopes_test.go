package policy

import (
	"slices"
	"strings"
	"testing"
)

// inRules returns a policy with the given issuer rules, starting at line 4.
func inRules(rules ...string) string {
	return inIssuer("rules:\n    - " + strings.Join(rules, "\n    - "))
}

func ruleForScope(scope, fields string) string {
	return "{audience: api, project: PROJECT, scopes: " + scope + ", permissions: " + scope + ", " + fields + "}"
}

func TestScopes_WarnIfNoRuleCoversCombinedScopes(t *testing.T) {
	orders, invoices := ruleForScope("orders", ""), ruleForScope("invoices", "")
	forAny := strings.NewReplacer("audience: api", "any_audience: true").Replace
	wantWarnings(t, map[string]string{
		inRules(forAny(orders), forAny(invoices)): `5: {any_audience: true, scopes: ["orders", "invoices"]`,
		inRules(forAny(orders), invoices):         `5: {audience: ["api"], scopes: ["orders", "invoices"]`,
		inRules(orders, forAny(invoices)):         `5: {audience: ["api"], scopes: ["orders", "invoices"]`,

		inRules(orders, invoices): `5: {audience: ["api"], scopes: ["orders", "invoices"], project: ` + billing.String() +
			`, permissions: ["orders", "invoices"]}`,

		// The suggested rule must admit only tokens that match both original rules.
		inRules(ruleForScope("orders", "subjects: [a, b], claims: {team: [x, y]}"), ruleForScope("invoices", "subjects: [b, c], claims: {ok: true}")): `5: ` +
			`subjects: ["b"], claims: {"ok": ["true"], "team": ["x", "y"]}`,

		inRules("{audience: api, project: PROJECT, scopes: [orders, invoices]}", orders, invoices):              "",
		inRules(strings.Replace(orders, "permissions: orders", "permissions: [orders, invoices]", 1), invoices): "",
		inRules(orders, strings.Replace(invoices, "api", "other", 1)):                                           "",
		inRules(orders, strings.Replace(invoices, "project: PROJECT", "project_claim: tid", 1)):                 "",
		inRules(orders, ruleForScope("invoices", "role: anonymous")):                                            "",
		inRules(ruleForScope("orders", "subjects: a"), ruleForScope("invoices", "subjects: b")):                 "",
		inRules(ruleForScope("orders", "claims: {tenant: a}"), ruleForScope("invoices", "claims: {tenant: b}")): "",
		inRules(orders, "{audience: api, project: PROJECT, permissions: [invoices]}"):                           "",
	})
}

func TestScopes_FollowingTheWarningsCoversEveryCombination(t *testing.T) {
	const fields = "role: service_role, claims: {run: 7, groups: 'a team'}"
	rules := []string{ruleForScope("orders:read", fields), ruleForScope("invoices", fields), ruleForScope("stock", fields)}
	const combinations = 7

	for len(rules) <= combinations {
		warnings := parse(t, inRules(rules...)).Warnings()
		if len(warnings) == 0 {
			break
		}

		_, line, _ := strings.Cut(warnings[0], "the rule on line ")
		_, suggested, _ := strings.Cut(warnings[0], "above that one: ")
		rules = slices.Insert(rules, int(line[0]-'4'), suggested)
	}

	if len(rules) != combinations {
		t.Errorf("following the warnings gave these rules, want %d:\n%s", combinations, strings.Join(rules, "\n"))
	}
}
