package policy

import (
	"fmt"
	"strings"
	"testing"
)

const mergeAnchors = "x-a: [&base {auth: required}, &strict {auth: service_role}, &small {max_body: 1MiB}, &same {auth: 'required'}]\n"

// inAdminRoute returns a policy with these lines in its /admin route, starting at line 4.
func inAdminRoute(lines ...string) string {
	return mergeAnchors + "routes:\n  /admin:\n    " + strings.Join(lines, "\n    ")
}

// mergingTwice returns a policy whose << keys on lines 3 and 4 set the field f to a and b. No section uses them.
func mergingTwice(a, b string) string {
	return mergeAnchors + "x-b:\n  <<: {f: " + a + "}\n  <<: {f: " + b + "}\n"
}

func ignoredMerge(line int, field string, firstLine int) string {
	return fmt.Sprintf("%d: %s: the value from this << is ignored because the << on line %d comes first", line, field, firstLine)
}

func TestRepeatedMerges_WarnIfTheyConflict(t *testing.T) {
	project := billing.String()
	wantWarnings(t, map[string]string{
		inAdminRoute("<<: *base", "<<: *strict"):                   ignoredMerge(5, "auth", 4),
		inAdminRoute("<<: [*small, *base]", "<<: [*strict]"):       ignoredMerge(5, "auth", 4),
		inAdminRoute("<<: *small", "<<: *base", "<<: *strict"):     ignoredMerge(6, "auth", 5),
		inAdminRoute("<<: {<<: *base}", "<<: {<<: {<<: *strict}}"): ignoredMerge(5, "auth", 4),

		mergeAnchors + "x-b: &b\n  <<: *base\n  <<: *strict\nroutes: {/a: *b, /b: {<<: *b}}": ignoredMerge(4, "auth", 3),
		mergeAnchors + "routes:\n  <<: {/a: *base}\n  <<: {/a: *strict}":                     ignoredMerge(4, "/a", 3),
		mergeAnchors + "<<: {routes: {/a: *base}}\n<<: {routes: {/b: *base}}":                ignoredMerge(3, "routes", 2),

		"projects:\n  <<: {" + strings.ToUpper(project) + ": {}}\n  <<: {" + project + ": {suspended: true}}": ignoredMerge(3, project, 2),

		mergingTwice("[a, b]", "[a, c]"):       ignoredMerge(4, "f", 3),
		mergingTwice("{a: 1}", "{a: 1, b: 1}"): ignoredMerge(4, "f", 3),
		mergingTwice("[]", "{}"):               ignoredMerge(4, "f", 3),
		mergingTwice("null", "'null'"):         ignoredMerge(4, "f", 3),
		mergingTwice("&x [*x]", "&y [*y]"):     ignoredMerge(4, "f", 3),
	})
}

func TestRepeatedMerges_DoNotWarnIfTheOrderIsIrrelevant(t *testing.T) {
	wantWarnings(t, map[string]string{
		inAdminRoute("<<: [*strict, *base]"):                                     "",
		inAdminRoute("<<: *base", "<<: *small"):                                  "",
		inAdminRoute("<<: *base", "<<: *same"):                                   "",
		inAdminRoute("<<: *base", "<<: *strict", "auth: deny"):                   "",
		inAdminRoute("<<: *base", "<<: [*same, *strict]"):                        "",
		inAdminRoute("<<: *base", "<<: {<<: *strict, auth: required}"):           "",
		inAdminRoute("<<: [{<<: *strict, <<: *small}, {<<: *base, <<: *small}]"): "",

		mergingTwice("[a, *base]", "['a', *same]"):       "",
		mergingTwice("{a: 1, b: [c]}", "{b: [c], a: 1}"): "",
		mergingTwice("{<<: *base}", "{auth: required}"):  "",
		mergingTwice("~", "null"):                        "",
	})
}

func TestRepeatedMerges_FirstOneWins(t *testing.T) {
	policy, err := Parse("p", []byte("default:\n  <<: {locks_per_minute: 5}\n  <<: {locks_per_minute: 7}"))
	if err != nil {
		t.Fatal(err)
	}
	if got := policy.Line("locks_per_minute"); got != 2 {
		t.Errorf("two merges set locks_per_minute: got the value from line %d, want line 2", got)
	}
}

func TestRepeatedMerges_LoadEvenIfTooComplexToCompare(t *testing.T) {
	// huge returns a list that expands to 2^30 values.
	huge := func(name string) string {
		list := "x"
		for i := range 30 {
			list = fmt.Sprintf("[&%s%d %s, *%[1]s%[2]d]", name, i, list)
		}
		return list
	}
	const routes = "routes: {/a: *base}"
	wantWarnings(t, map[string]string{
		mergingTwice(huge("a"), huge("b")) + routes:             "4: too complex",
		mergeAnchors + "x-b: &b\n  <<: *b\n  <<: *b\n" + routes: "4: too complex",
	})
}
