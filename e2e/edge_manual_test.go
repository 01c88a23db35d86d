package e2e

import (
	"strings"
	"testing"
)

func TestEdge_PoliciesOfTheManualAreSound(t *testing.T) {
	t.Parallel()
	policies := codeBlocks(t, "../docs/edge.md", "yaml")
	open := []string{"none", "/webhooks", "GET /posts/*"}
	if len(policies) != len(open) {
		t.Fatalf("the page has %d policies, want %d", len(policies), len(open))
	}

	for i, text := range policies {
		r := call(t, settings{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"}, "", "policy", "check", "--strict", writeFile(t, "policy.yaml", text))
		if r.code != 0 || !strings.HasSuffix(r.stdout, "public paths: "+open[i]+"\n") {
			t.Errorf("checked the page's policy %d, and got %+v, want a valid one that opens %s", i+1, r, open[i])
		}
	}
}
