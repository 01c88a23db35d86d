package testkit

import (
	"fmt"
	"os"
	"regexp"
)

// Release is a released version of the gateway.
type Release struct{ Version, Commit string }

var releaseHeading = regexp.MustCompile(`(?m)^## (\S+)\s+Commit (\w+),`)

// Releases returns the releases whose commit is in the changelog, newest first.
func Releases(changelogPath string) ([]Release, error) {
	text, err := os.ReadFile(changelogPath)
	if err != nil {
		return nil, err
	}

	var releases []Release
	for _, match := range releaseHeading.FindAllStringSubmatch(string(text), -1) {
		releases = append(releases, Release{Version: match[1], Commit: match[2]})
	}
	if len(releases) == 0 {
		return nil, fmt.Errorf("%s has no section that starts with a release's commit", changelogPath)
	}
	return releases, nil
}
