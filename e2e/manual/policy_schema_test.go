package manual

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/policy"
)

// printedSchema returns a function that validates a policy against the output of `gateway policy schema`.
func printedSchema(t *testing.T) (check func(text string) error) {
	t.Helper()
	printed, err := jsonschema.UnmarshalJSON(strings.NewReader(harness.Call(t, nil, "", "policy", "schema").Stdout))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("policy.schema.json", printed); err != nil {
		t.Fatal(err)
	}
	schema := compiler.MustCompile("policy.schema.json")

	return func(text string) error {
		var document any
		if err := yaml.Unmarshal([]byte(text), &document); err != nil {
			return err
		}
		asJSON, err := json.Marshal(document)
		if err != nil {
			return err
		}
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(asJSON))
		if err != nil {
			return err
		}
		return schema.Validate(value)
	}
}

// embeddedYAML matches a page's YAML code blocks, the YAML files that its commands write, and the policy in a ConfigMap.
var embeddedYAML = []*regexp.Regexp{
	regexp.MustCompile("(?ms)^ *```yaml\n(.*?)^ *```"),
	regexp.MustCompile(`(?ms)\.yaml <<'?END'?\n(.*?)^END$`),
	regexp.MustCompile(`(?m)^  policy\.yaml: \|\n((?:    .*\n|\n)+)`),
}

func TestPolicySchema_AcceptsPoliciesInManualAndExamples(t *testing.T) {
	t.Parallel()
	check := printedSchema(t)
	const exceptRecorder = ":!../record/testdata/policy.yaml" // this file repeats a YAML key on purpose, to record the warning
	paths, err := exec.CommandContext(t.Context(), "git", "ls-files", "../../*.md", "../../*.yaml", exceptRecorder).Output()
	if err != nil {
		t.Fatal(err)
	}

	policies := 0
	for path := range strings.FieldsSeq(string(paths)) {
		texts := []string{harness.ReadFile(t, path)}
		for _, pattern := range embeddedYAML {
			for _, match := range pattern.FindAllStringSubmatch(texts[0], -1) {
				texts = append(texts, os.Expand(match[1], func(string) string { return uuid.NewString() })) // variables stand for projects
			}
		}

		for _, text := range texts {
			if _, err := policy.Parse(path, []byte(text)); err != nil {
				continue // it isn't a policy
			}
			policies++
			if err := check(text); err != nil {
				t.Errorf("%s has a valid policy that the schema rejects: %v", path, err)
			}
		}
	}
	if policies < 15 {
		t.Errorf("found only %d policies, want at least 15", policies)
	}
}

func TestPolicySchema_AgreesWithParserOnEdgeCases(t *testing.T) {
	t.Parallel()
	check := printedSchema(t)
	inProject := "unlisted_projects: allow\nprojects: {6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: "

	for text, isValid := range map[string]bool{
		"{}": true,
		"default:\nplans:\nprojects:\nroutes:\nissuers:":                   true,
		"x-a: &a {max_leases: 1}\nplans: {a: {<<: *a, holder_reserve: 0}}": true,
		"default: {credits_per_month: 1000000000000, billing_day: 07}":     true,
		"routes: {/: {auth: off, cost: 0}, /a: {auth: {roles: []}}}":       true,
		inProject + "{suspended: true, revoked_keys: }}":                   true,

		"routes: {/: {limit_groups: [a]}}\ndefault: {routes: {a: {caller_requests_per_15m: 5, requests_per_day: 1000000000000}}}": true,

		inProject + "{requests_per_2h: 5}}": true,
		"default: {requests_per_15min: 5}":  false,
		"default: {requests_per_15m: 0}":    false,
		"default: {requests_per_7m: 5}":     false,
		"default: {requests_per_120s: 5}":   false,
		inProject + "{requests_per_1h: 5}}": false,
		"routes: {/: {limit_groups: A}}":    false,

		"routes: {/: {max_body: 2mb}}":     true,
		"routes: {/: {max_body: 10m}}":     false,
		"routes: {/: {max_body: '1,5MB'}}": false,

		"routes: {/: {cost: 1, cost_field: a + 5*b}}": true,
		"routes: {/: {cost: 1, cost_field: a + 0*b}}": false,
		"routes: {/: {cost: 1, cost_field: [a, b]}}":  false,

		"default: {requests_per_15m: unlimited, credits_per_month: unlimited}":   true,
		"routes: {/: {}}\ndefault: {routes: {/: {requests_per_day: unlimited}}}": true,
		inProject + "{max_leases: unlimited}}":                                   true,
		"default: {billing_day: unlimited}":                                      false,
		"routes: {/: {cost: unlimited}}":                                         false,

		"plan: {}":                            false,
		"default: {request_per_day: 5}":       false,
		"default: {credits_per_month: 0}":     false,
		"default: {max_leases: 1000000001}":   false,
		"default: {used_up_status: 403}":      false,
		"default: {name: a}":                  false,
		"routes: {/: {auth: requird}}":        false,
		"routes: {/: {auth: {roles: admin}}}": false,
		inProject + "{routes: {}}}":           false,
	} {
		_, parserErr := policy.Parse("policy.yaml", []byte(text))
		if schemaErr := check(text); (parserErr == nil) != isValid || (schemaErr == nil) != isValid {
			t.Errorf("%q: want valid = %t\nparser error: %v\nschema error: %v", text, isValid, parserErr, schemaErr)
		}
	}
}
