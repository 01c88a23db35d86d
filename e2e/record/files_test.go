package record

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// object is a JSON object. The recorder avoids the gateway's own types, which may have changed since the release.
type object map[string]any

// files maps file names to their contents.
type files map[string]string

func archivePath(version string) string {
	return harness.RepoPath("internal/testkit/released/testdata/" + version + ".zip")
}

// checkUnrecorded returns an error if the version has an archive.
func checkUnrecorded(version string) error {
	if _, err := os.Stat(archivePath(version)); err == nil {
		return fmt.Errorf("%s already exists, and archives are never overwritten: "+
			"if it isn't committed yet, delete it and try again", archivePath(version))
	}
	return nil
}

// write saves the files as the version's archive.
func (f files) write(t *testing.T, version string) {
	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		entry, err := archive.Create(name)
		must(t, err)
		_, err = io.WriteString(entry, f[name])
		must(t, err)
	}
	must(t, archive.Close())

	file, err := os.OpenFile(archivePath(version), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644) //nolint:gosec // a source file
	must(t, err)
	_, err = data.WriteTo(file)
	must(t, errors.Join(err, file.Close()))
}

func asJSON(t *testing.T, value any) string {
	text, err := json.MarshalIndent(value, "", "  ")
	must(t, err)
	return string(text) + "\n"
}

func TestFixtures_AreNeverOverwritten(t *testing.T) {
	for version, want := range map[string]bool{"0.19.0": true, "0.0.0": false} {
		if err := checkUnrecorded(version); (err != nil) != want {
			t.Errorf("recording %s: got error %v, want a refusal: %t", version, err, want)
		}
	}
}
