package released

import (
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// If a release has no archive, nothing checks that its data still opens.
func TestReleases_AreAllRecorded(t *testing.T) {
	releases, err := testkit.Releases("../../../CHANGELOG.md")
	must(t, err)
	var want []string
	for _, release := range slices.Backward(releases) {
		want = append(want, release.Version)
	}

	if got := Since(FirstWithLeases); !slices.Equal(got, want) {
		t.Errorf("recorded releases: got %v, want the changelog's %v; see README.md", got, want)
	}
}
