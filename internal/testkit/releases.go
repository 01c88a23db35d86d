package testkit

import (
	"fmt"
	"os"
	"regexp"
)

// Release is a released version of the gateway.
type Release struct{ Version, Commit string }

var releaseHeading = regexp.MustCompile(`(?m)^## (\S+)\s+Commit (\w+),`)

// PreviousRelease returns the newest release whose commit is in the changelog.
func PreviousRelease(changelogPath string) (Release, error) {
	text, err := os.ReadFile(changelogPath)
	if err != nil {
		return Release{}, err
	}

	match := releaseHeading.FindStringSubmatch(string(text))
	if match == nil {
		return Release{}, fmt.Errorf(`%s has no section that starts with "Commit HASH, DATE."`, changelogPath)
	}
	return Release{Version: match[1], Commit: match[2]}, nil
}
