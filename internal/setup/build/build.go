// Package build identifies the running gateway's version and process.
package build

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"
)

const module = "github.com/project-locks/gateway"

// next is the version number of the next release. deploy/version reads the same file.
//
//go:embed next.txt
var next string

// Version is the gateway module's version, whether it's the main module or a dependency. A release has a version like
// 0.5.0, and the commits leading up to it have versions like 0.5.0-dev.g1234abc. If a version was set at link time, the
// gateway command assigns it to Version at startup.
var Version = version(info())

var (
	releaseVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+$`)
	pseudoVersion  = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)
	devVersion     = regexp.MustCompile(`-dev\.g([0-9a-f]+)(\.dirty)?$`)
)

func info() *debug.BuildInfo {
	info, _ := debug.ReadBuildInfo()
	return cmp.Or(info, &debug.BuildInfo{})
}

func version(info *debug.BuildInfo) string {
	if tag := moduleVersion(info); releaseVersion.MatchString(tag) {
		return strings.TrimPrefix(tag, "v")
	}

	text := strings.TrimSpace(next) + "-dev"
	hash, modified := revision(info)
	if hash != "" {
		text += fmt.Sprintf(".g%.7s", hash)
	}
	if modified {
		text += ".dirty"
	}
	return text
}

// moduleVersion returns the gateway module's version from the build info, or "".
func moduleVersion(info *debug.BuildInfo) string {
	for _, m := range append(info.Deps, &info.Main) {
		if m.Path == module && m.Replace == nil {
			return m.Version
		}
	}
	return ""
}

// revision returns the commit hash from the build info, or "".
func revision(info *debug.BuildInfo) (hash string, modified bool) {
	settings := map[string]string{}
	for _, setting := range info.Settings {
		settings[setting.Key] = setting.Value
	}
	if hash := settings["vcs.revision"]; hash != "" && info.Main.Path == module {
		return hash, settings["vcs.modified"] == "true"
	}

	if match := pseudoVersion.FindStringSubmatch(moduleVersion(info)); match != nil { // go install and go get record only a pseudo-version
		return match[1], false
	}
	return "", false
}

// Commit returns the commit that the gateway was built from, or "unknown".
func Commit() string { return commit(info(), Version) }

func commit(info *debug.BuildInfo, version string) string {
	hash, modified := revision(info)
	if match := devVersion.FindStringSubmatch(version); hash == "" && match != nil { // a build without git, as in the container image
		hash = match[1]
		modified = match[2] != ""
	}

	if modified {
		return hash + ", modified"
	}
	return cmp.Or(hash, "unknown")
}

// Program returns the main module's path and version, or "" if the main module is the gateway itself.
func Program() string {
	switch main := info().Main; main.Path {
	case module, "":
		return ""
	default:
		return main.Path + " " + main.Version
	}
}

// Instance returns the name of this process in the audit log and in traces.
func Instance() string {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return host + "-" + strconv.Itoa(os.Getpid())
}
