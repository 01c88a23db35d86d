package e2e

import (
	"strings"
	"testing"
)

func TestEdge_PolicyOfTheManualIsSound(t *testing.T) {
	t.Parallel()
	policy := writeFile(t, "policy.yaml", strings.Join(codeBlocks(t, "../docs/edge.md", "yaml"), ""))

	r := call(t, settings{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"}, "", "policy", "check", "--strict", policy)

	if r.code != 0 || !strings.HasSuffix(r.stdout, "no credential needed for: /webhooks\n") {
		t.Errorf("checked the page's policy, and got %+v, want a valid one that opens only /webhooks", r)
	}
}
