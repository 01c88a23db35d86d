package suite

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var scriptsFolder = flag.String("write-scripts", "", "folder to which the joined Lua scripts are written, for make lint")

// CheckScripts fails the test if a file in the lua directory isn't part of any of the given scripts. With
// -write-scripts, it also writes the scripts out for the linter. All packages write to the same directory, so script
// names must be unique across packages.
func CheckScripts(t *testing.T, scripts map[string]string) {
	t.Helper()
	files, err := filepath.Glob("lua/*.lua")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no Lua files in the folder lua (error: %v)", err)
	}

	all := strings.Join(slices.Collect(maps.Values(scripts)), "")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(all, string(text)) {
			t.Errorf("%s is in none of the joined scripts; add its script to joinedScripts", file)
		}
	}

	if *scriptsFolder != "" {
		writeScripts(t, *scriptsFolder, scripts)
	}
}

func writeScripts(t *testing.T, folder string, scripts map[string]string) {
	t.Helper()
	if err := os.MkdirAll(folder, 0o750); err != nil {
		t.Fatal(err)
	}
	for name, text := range scripts {
		if err := os.WriteFile(filepath.Join(folder, name+".lua"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
