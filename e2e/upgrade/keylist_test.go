package upgrade

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestKeyList_IncludesKeysSeenByBothReleases(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	fixture.EachKeyStore(t, func(t *testing.T, a *harness.Gateway, stored func() int64) {
		b, previous := harness.Start(t, a.Settings), harness.StartPrevious(t, a.Settings)
		project := uuid.New()
		for id, g := range map[string]*harness.Gateway{"at-a": a, "at-b": b, "at-previous": previous} {
			g.ClientWith(t, fixture.KeyOf(t, g, project, id)).Read("job").Free()
		}

		testkit.Eventually(t, "three keys are stored", func() bool { return stored() == 3 })
		a.Kill()
		for _, g := range []*harness.Gateway{b, previous} {
			got := fixture.KeyList(t, g)
			hasAll := strings.Contains(got, "at-a") && strings.Contains(got, "at-b") && strings.Contains(got, "at-previous")
			if !hasAll || strings.Contains(got, "warning") {
				t.Errorf("key list: got %s, want the keys from all three gateways and no warning", got)
			}
		}
	})
}
