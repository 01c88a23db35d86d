package deploy

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestNextVersion_MatchesChangelogAndClients(t *testing.T) {
	next := strings.TrimSpace(read(t, "internal/setup/build/next.txt"))
	if first := regexp.MustCompile(`(?m)^## (\d\S+)`).FindStringSubmatch(read(t, "CHANGELOG.md")); first == nil || first[1] != next {
		t.Errorf("the changelog starts with %q, want %s", first, next)
	}
	for _, path := range []string{"package.json", "clients/js/package.json"} {
		if !strings.Contains(read(t, path), `"version": "`+next+`"`) {
			t.Errorf("%s doesn't have the version %s", path, next)
		}
	}
	if !strings.Contains(read(t, "clients/python/pyproject.toml"), `version = "`+next+`"`) {
		t.Errorf("clients/python/pyproject.toml doesn't have the version %s", next)
	}
}

// enterRepository changes to a new git repository that contains only the version script and the Debian files.
func enterRepository(t *testing.T) {
	t.Helper()
	testkit.Program(t, "git")
	root := t.TempDir()
	run(t, "mkdir", "-p", root+"/deploy", root+"/internal/setup/build")
	run(t, "cp", "-R", "version", "debian", root+"/deploy")
	t.Chdir(root)
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	run(t, "git", "init")
}

func commitWithNext(t *testing.T, next string) {
	t.Helper()
	run(t, "sh", "-c", "echo "+next+" >internal/setup/build/next.txt")
	run(t, "git", "add", ".")
	run(t, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=change")
}

func TestVersions_IncreaseAcrossCommitsAndTags(t *testing.T) {
	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("dpkg is not installed")
	}
	enterRepository(t)
	last := "0.0.0+20261225220317.999.g215a077" // a released package
	wantNewer := func(want string) {
		t.Helper()
		version := run(t, "deploy/version")
		if want = strings.Replace(want, "COMMIT", run(t, "git", "rev-parse", "HEAD")[:7], 1); version != want {
			t.Errorf("the version is %s, want %s", version, want)
		}
		packaged := run(t, "deploy/debian/version", version)
		run(t, "dpkg", "--compare-versions", last, "lt", packaged)
		last = packaged
	}

	for _, next := range []string{"0.9.0", "0.10.0"} {
		commitWithNext(t, next)
		wantNewer(next + "-dev.gCOMMIT")
		run(t, "touch", "new-in-"+next)
		wantNewer(next + "-dev.gCOMMIT.dirty")
		commitWithNext(t, next)
		wantNewer(next + "-dev.gCOMMIT")
		run(t, "git", "tag", "v"+next)
		wantNewer(next)
	}
}

func TestVersions_PackagingFailsUntilVersionIsBumped(t *testing.T) {
	enterRepository(t)
	commitWithNext(t, "1.0.0")
	run(t, "git", "tag", "v1.0.0")
	commitWithNext(t, "1.0.0")

	out, err := exec.CommandContext(t.Context(), "deploy/debian/version", run(t, "deploy/version")).CombinedOutput() //nolint:gosec // our own script
	if err == nil || !strings.Contains(string(out), "next.txt") {
		t.Errorf("deploy/debian/version after a release: got %v and %q, want a failure that mentions next.txt", err, out)
	}
}

func TestNotices_CoverGoAndTheLinkedModules(t *testing.T) {
	notices := run(t, "./notices")
	for _, want := range []string{
		`Go go\S+: LICENSE`, `go.etcd.io/bbolt v\S+: LICENSE`, `prometheus/client_golang v\S+: NOTICE`,
		`klauspost/compress/zstd/internal/xxhash v\S+: LICENSE`, // third-party code bundled in that module
	} {
		if !regexp.MustCompile(want).MatchString(notices) {
			t.Errorf("no heading matches %s", want)
		}
	}
}
