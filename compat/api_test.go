// Package compat checks that programs written for a release still compile, and that no name is exported by
// accident. It's a separate module so that the gateway doesn't depend on the API comparison tools.
//
// testdata holds the latest release's Go API and JavaScript names, which include those of the earlier releases.
// testdata/added lists the names that haven't been released yet. make record-release updates both.
package compat

import (
	"archive/zip"
	"bytes"
	"flag"
	"go/token"
	"go/types"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

const (
	module = "github.com/project-locks/gateway"
	goFile = "testdata/go.zip"
)

var (
	source = flag.String("source", "..", "`folder` with the gateway's source")
	record = flag.Bool("record", false, "save the API of the source as that of the latest release")
)

func TestReleases_KeepTheirAPI(t *testing.T) {
	current := loadSource(t)
	changes := apidiff.ModuleChanges(loadRelease(t, goFile), current).Changes
	for _, change := range changes {
		if !change.Compatible {
			t.Errorf("%s: %s", goFile, strings.ReplaceAll(change.Message, module+"/", ""))
		}
	}

	// Keep the snapshot unless the API has grown, because each new one adds a megabyte to every clone.
	if *record && len(changes) > 0 && !t.Failed() {
		save(t, goFile, current)
	}
}

// loadSource returns the packages that other modules can import, including the Go client.
func loadSource(t *testing.T) *apidiff.Module {
	t.Helper()
	var paths []string
	for _, p := range load(t, packages.NeedName|packages.NeedFiles, module+"/...") {
		if p.Name != "main" && len(p.GoFiles) > 0 && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			paths = append(paths, p.PkgPath)
		}
	}
	api := &apidiff.Module{Path: module}
	for _, p := range load(t, packages.NeedName|packages.NeedTypes, paths...) {
		api.Packages = append(api.Packages, p.Types)
	}
	return api
}

func load(t *testing.T, mode packages.LoadMode, patterns ...string) []*packages.Package {
	t.Helper()
	config := &packages.Config{Context: t.Context(), Dir: *source, Mode: mode, BuildFlags: buildFlags()}
	loaded, err := packages.Load(config, patterns...)
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("the source in %s doesn't compile: %v", *source, err)
	}
	return loaded
}

// buildFlags returns -race if the tests were built with it, so that loading reuses the packages they already compiled.
func buildFlags() []string {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		return []string{"-race"}
	}
	return nil
}

// loadRelease reads an archive that holds each package's export data under its import path.
func loadRelease(t *testing.T, file string) *apidiff.Module {
	t.Helper()
	archive, err := zip.OpenReader(file)
	must(t, err)
	defer archive.Close() //nolint:errcheck // only read
	api := &apidiff.Module{Path: module}
	for _, entry := range archive.File {
		data, err := entry.Open()
		must(t, err)
		p, err := gcexportdata.Read(data, token.NewFileSet(), map[string]*types.Package{}, entry.Name)
		must(t, err)
		api.Packages = append(api.Packages, p)
	}
	return api
}

func save(t *testing.T, file string, api *apidiff.Module) {
	t.Helper()
	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	for _, p := range api.Packages {
		entry, err := archive.Create(p.Path())
		must(t, err)
		must(t, gcexportdata.Write(entry, nil, p)) // omit positions, which contain local file paths
	}
	must(t, archive.Close())
	must(t, os.WriteFile(file, data.Bytes(), 0o600))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readLines returns the non-empty lines of a file, or none if it doesn't exist.
func readLines(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\r' || r == '\n' })
}
