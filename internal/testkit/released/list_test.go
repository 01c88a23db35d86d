package released

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// If a release is missing from the list, no test ever opens its recorded data.
func TestReleases_ListAllRecordedData(t *testing.T) {
	const suffix = ".audit.jsonl"
	logs, err := filepath.Glob("../../../lockcore/store/*/testdata/*" + suffix)
	if len(logs) == 0 {
		t.Fatalf("no store has the audit log of a release: %v", err)
	}

	for _, log := range logs {
		if release := strings.TrimSuffix(filepath.Base(log), suffix); !slices.Contains(releases, release) {
			t.Errorf("%s belongs to a release that isn't listed: add %s to releases in list.go", log, release)
		}
	}
}
