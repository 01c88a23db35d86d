package policy

import "testing"

const withCostField = "routes:\n  /:\n    cost: 1\n    cost_field: "

func TestCostField_WarnsAboutSubtraction(t *testing.T) {
	wantWarnings(t, map[string]string{
		withCostField + "prompt_tokens-cached_tokens + 5*out": "4: prompt_tokens-cached_tokens is read as a single field name",
		withCostField + "out + 2*promptCount-cachedCount":     "4: subtraction isn't supported",
		withCostField + "prompt_tokens-cached":                "4: subtraction isn't supported",
		withCostField + "input-tokens + output_tokens":        "",
		withCostField + "X-Total-Tokens + x-total_tokens":     "",
		withCostField + "vendor-tokenCount + tokens_v-2":      "",
	})
}

func TestCostField_AcceptsAnyWhiteSpace(t *testing.T) {
	for _, text := range []string{">\n      a +\n      5*b\n", "|\n      a\n      + 5*b\n", "a\t+\u00a05 * b"} {
		p, err := Parse("policy.yaml", []byte(withCostField+text))
		if err != nil {
			t.Fatalf("parsing %q: %v", text, err)
		}
		if got := p.Routes()[0].CostField; got != "a + 5*b" {
			t.Errorf("%q was read as %q, want a + 5*b", text, got)
		}
	}
}
