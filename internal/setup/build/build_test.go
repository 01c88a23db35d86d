package build

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionAndCommit(t *testing.T) {
	dev := strings.TrimSpace(next) + "-dev"
	installed := debug.Module{Path: module, Version: "v0.0.0-20261225063000-0123456789ab"}
	checkout := []debug.BuildSetting{{Key: "vcs.revision", Value: "fedcba987"}}
	modified := append([]debug.BuildSetting{{Key: "vcs.modified", Value: "true"}}, checkout...)
	for name, c := range map[string]struct {
		info            debug.BuildInfo
		version, commit string
	}{
		"go install": {debug.BuildInfo{Main: installed}, dev + ".g0123456", "0123456789ab"},
		"a release":  {debug.BuildInfo{Main: debug.Module{Path: module, Version: "v0.4.0"}, Settings: checkout}, "0.4.0", "fedcba987"},
		"a checkout": {debug.BuildInfo{Main: debug.Module{Path: module, Version: "(devel)"}, Settings: checkout}, dev + ".gfedcba9", "fedcba987"},
		"a modified release": {
			debug.BuildInfo{Main: debug.Module{Path: module, Version: "v0.4.0+dirty"}, Settings: modified},
			dev + ".gfedcba9.dirty", "fedcba987, modified",
		},
		"a user's app": {
			debug.BuildInfo{Main: debug.Module{Path: "app", Version: "v2.0.0"}, Deps: []*debug.Module{&installed}, Settings: checkout},
			dev + ".g0123456", "0123456789ab",
		},
		"no information": {debug.BuildInfo{}, dev, "unknown"},
	} {
		got := version(&c.info)
		if commit := commit(&c.info, got); got != c.version || commit != c.commit {
			t.Errorf("%s: got version %q and commit %q, want %q and %q", name, got, commit, c.version, c.commit)
		}
	}
}

func TestCommit_IsParsedFromVersionWithoutVCSInfo(t *testing.T) {
	for given, want := range map[string]string{"0.5.0-dev.g1234abc": "1234abc", "0.5.0-dev.g1234abc.dirty": "1234abc, modified", "0.5.0": "unknown"} {
		if got := commit(&debug.BuildInfo{}, given); got != want {
			t.Errorf("version %s: got commit %q, want %q", given, got, want)
		}
	}
}
