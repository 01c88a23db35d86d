package reload

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestStaleMount_DetectsOnlyReplacedMountedFiles(t *testing.T) {
	if !testkit.InMountNamespace(t) {
		return
	}
	t.Chdir(t.TempDir())
	create := func(path string) error { return os.WriteFile(path, nil, 0o600) }

	must(t, os.Mkdir("host", 0o700), os.Mkdir("folder", 0o700), create("host/policy"), create("a file"), os.Symlink("a file", "link"))
	testkit.Mount(t, "host/policy", "a file")
	testkit.Mount(t, "host", "folder")
	opened, err := os.Open("host/policy")
	must(t, err)
	defer opened.Close() //nolint:errcheck // only read

	must(t, os.WriteFile("host/policy", []byte("edited in place"), 0o600))
	if IsStaleMount("a file") {
		t.Error("a mounted file is stale after an edit in place, which the gateway can see")
	}

	must(t, create("host/new"), os.Rename("host/new", "host/policy"))
	for path, want := range map[string]bool{
		"a file": true, "link": true, filepath.Join("folder", "policy"): false, "missing": false,
		fmt.Sprint("/proc/self/fd/", opened.Fd()): false,
	} {
		if got := IsStaleMount(path); got != want {
			t.Errorf("after the host replaced its file, IsStaleMount(%q): got %t, want %t", path, got, want)
		}
	}
}
