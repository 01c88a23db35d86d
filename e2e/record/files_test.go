package record

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// object is a JSON object. The recorder avoids the gateway's own types, which may have changed since the release.
type object map[string]any

// files maps the suffix of each fixture's name, such as ".db.gz", to its uncompressed content.
type files map[string]string

func fixturePath(store, name string) string {
	return harness.RepoPath(filepath.Join("lockcore/store", store, "testdata", name))
}

// checkUnrecorded returns an error if any store has a fixture for commit.
func checkUnrecorded(commit string) error {
	const shortestName = 7
	found, err := filepath.Glob(fixturePath("*", commit[:shortestName]+"*"))
	if len(found) > 0 {
		return fmt.Errorf("%s already exists, and fixtures are never overwritten: "+
			"if this release's fixtures aren't committed yet, delete them from all three stores and try again", found[0])
	}
	return err
}

func (f files) write(t *testing.T, store, commit string) {
	for suffix, content := range f {
		if strings.HasSuffix(suffix, ".gz") {
			content = compress(t, content)
		}

		file, err := os.OpenFile(fixturePath(store, commit+suffix), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644) //nolint:gosec // a source file
		must(t, err)
		_, err = file.WriteString(content)
		must(t, errors.Join(err, file.Close()))
	}
}

func compress(t *testing.T, content string) string {
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	_, err := io.WriteString(w, content)
	must(t, errors.Join(err, w.Close()))
	return packed.String()
}

func asJSON(t *testing.T, value any) string {
	text, err := json.MarshalIndent(value, "", "  ")
	must(t, err)
	return string(text) + "\n"
}

func TestFixtures_AreNeverOverwritten(t *testing.T) {
	for commit, want := range map[string]bool{
		"10d34ef4": true,
		"cb5295ee": true, // recorded under a seven-digit name
		"00000000": false,
	} {
		if err := checkUnrecorded(commit); (err != nil) != want {
			t.Errorf("recording %s: got error %v, want a refusal: %t", commit, err, want)
		}
	}
}
