package health

import (
	"strings"
	"testing"
)

// Staging and production may share a store by mistake, and must not be told to share their secrets and policies too.
func TestKinds_AdviseCopyingOnlyWithinADeployment(t *testing.T) {
	for _, kind := range []*Kind{SigningKeysDiffer, PoliciesDiffer} {
		if want := "one deployment"; !strings.Contains(kind.Advice, want) {
			t.Errorf("advice for %s: got %q, want it to contain %q", kind.Code, kind.Advice, want)
		}
	}
}
