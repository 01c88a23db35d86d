package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/health"
)

// versionsDiffer returns the finding for gateways that run the given versions. It's critical only if two of them are
// known to be too far apart, so that a normal rolling upgrade never fails "gateway status".
func versionsDiffer(versions []string, details string) finding {
	var releases []release
	for _, version := range versions {
		if r, ok := releaseOf(version); ok {
			releases = append(releases, r)
		}
	}
	slices.SortFunc(releases, release.compare)

	found := finding{Problem: health.VersionsDiffer.New(details), downgraded: true}
	switch {
	case len(releases) > 1 && !mayRunTogether(releases[0], releases[len(releases)-1]):
		found.downgraded = false
		found.Title = "the gateways are more than one release apart, so limits and bills may be wrong"
		found.Advice = "Upgrade or stop the gateways with the oldest version."
	case len(releases) < len(versions):
		found.Details = health.Sentences(details, "Not every version has a release number, so check how far apart they are.")
	}
	return found
}

// release is the major and minor number of a version. Patches and development builds belong to the release with the
// same numbers, so 0.28.1 and 0.28.0-dev.g1234abc are both 0.28.
type release struct{ major, minor uint }

// releaseOf parses a version. It fails for other text, like a commit hash that was set at link time.
func releaseOf(version string) (r release, ok bool) {
	var patch uint
	_, err := fmt.Sscanf(strings.TrimPrefix(version, "v"), "%d.%d.%d", &r.major, &r.minor, &patch)
	return r, err == nil
}

func (r release) compare(other release) int {
	return cmp.Or(cmp.Compare(r.major, other.major), cmp.Compare(r.minor, other.minor))
}

// mayRunTogether reports whether two releases are the same or may be consecutive. The numbers don't show which release
// was the last of its major version, so any of them may be followed by the first release of the next.
func mayRunTogether(oldest, newest release) bool {
	if oldest.major == newest.major {
		return newest.minor-oldest.minor <= 1
	}
	return newest == release{major: oldest.major + 1}
}
