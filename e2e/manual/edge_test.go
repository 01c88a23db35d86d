package manual

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestEdge_DocumentedPoliciesPassStrictCheck(t *testing.T) {
	t.Parallel()
	policies := fixture.CodeBlocks(t, "../../docs/edge.md", "yaml")
	open := []string{"/status", "/webhooks", "/docs", "GET /posts/*", "none"}
	if len(policies) != len(open) {
		t.Fatalf("the page has %d policies, want %d", len(policies), len(open))
	}

	for i, text := range policies {
		path := harness.WriteFile(t, "policy.yaml", text)
		r := harness.Call(t, harness.Settings{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"}, "", "policy", "check", "--strict", path)
		if r.Code != 0 || !strings.HasSuffix(r.Stdout, "public paths: "+open[i]+"\n") {
			t.Errorf("checking the page's policy %d: got %+v, want a valid policy with public paths %s", i+1, r, open[i])
		}
	}
}
