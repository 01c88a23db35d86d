package released

import (
	"archive/zip"
	"bytes"
	"embed"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

//go:embed testdata/*.zip
var archives embed.FS

// The first release that stored each kind of data.
const (
	FirstWithLeases   = "0.1.0"
	FirstWithHistory  = "0.3.0"
	FirstWithRecords  = "0.4.0" // wait queues, usage, jobs and gateways; the API key list and usage gaps came later
	FirstWithDays     = "0.5.0" // per-caller daily counters
	FirstWithRegistry = "0.6.0"
	FirstWithReceipts = "0.7.0"
	FirstWithAnswers  = "0.10.0" // the output of commands that read an audit log
	FirstWithWindows  = "0.12.0" // counters for arbitrary periods, and totals for small quotas
	FirstWithLevels   = "0.13.0" // permits and token buckets
	FirstWithChanges  = "0.16.0" // the usage change log
)

// Since returns the given release and all later ones.
func Since(first string) (releases []string) {
	compare := func(a, b string) int { return version.Compare("go"+a, "go"+b) } // our versions have the same form as Go's
	files, _ := fs.Glob(archives, "testdata/*.zip")                             // the pattern is valid
	for _, file := range files {
		releases = append(releases, strings.TrimSuffix(path.Base(file), ".zip"))
	}

	slices.SortFunc(releases, compare)
	return releases[slices.Index(releases, first):]
}

// Open returns a release's archive.
func Open(t *testing.T, release string) fs.FS {
	t.Helper()
	data, err := archives.ReadFile("testdata/" + release + ".zip")
	must(t, err)
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	must(t, err)
	return archive
}

// Read returns a file that a release recorded for the store whose package is being tested.
func Read(t *testing.T, release, name string) []byte {
	t.Helper()
	dir, err := os.Getwd()
	must(t, err)
	data, err := fs.ReadFile(Open(t, release), filepath.Base(dir)+"/"+name)
	must(t, err)
	return data
}
