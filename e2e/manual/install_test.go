package manual

import (
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/sumdb/dirhash"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// A checkout builds with the client in clients/go, but go install uses the version that go.mod requires.
func TestGoInstall_GetsTheCurrentClient(t *testing.T) {
	t.Parallel()
	const client = "github.com/project-locks/gateway/clients/go"
	file, err := modfile.Parse("go.mod", []byte(harness.ReadFile(t, harness.RepoPath("go.mod"))), nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(file.Replace) > 0 {
		t.Error("go install refuses a go.mod with replace: move it to go.work")
	}

	var version string
	for _, required := range file.Require {
		if required.Mod.Path == client {
			version = required.Mod.Version
		}
	}
	sum, err := dirhash.HashDir(harness.RepoPath("clients/go"), client+"@"+version, dirhash.Hash1)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(harness.ReadFile(t, harness.RepoPath("go.sum")), client+" "+version+" "+sum) {
		t.Errorf("clients/go differs from %s, which go.mod requires: commit it, then run make tidy", version)
	}
}
