package released

import (
	"fmt"
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// If a release has no archive, nothing checks that its data still opens.
func TestReleases_AreAllRecorded(t *testing.T) {
	previous, err := testkit.PreviousRelease("../../../CHANGELOG.md")
	must(t, err)
	var lastMinor int
	if _, err := fmt.Sscanf(previous.Version, "0.%d.", &lastMinor); err != nil {
		t.Fatalf("reading the minor version of %s: %v", previous.Version, err)
	}

	want := []string{previous.Version} // it may be a patch release
	for minor := 1; minor <= lastMinor; minor++ {
		want = append(want, fmt.Sprintf("0.%d.0", minor))
	}

	recorded := Since(FirstWithLeases)
	for _, version := range want {
		if !slices.Contains(recorded, version) {
			t.Errorf("looking for the archive of %s: got only %v; see README.md", version, recorded)
		}
	}
}
