//go:build unix

package subprocess

import (
	"cmp"
	"os"
	"os/exec"
	"strings"
)

// LookPath returns the path of the executable file that a shell would run for a command. If PATH is unset, it searches
// no directories, because each shell has its own default.
//
// [exec.LookPath] refuses relative entries like node_modules/.bin. It also simplifies "link/../bin" to "bin", which is
// a different directory if link is a symbolic link.
func LookPath(name string) (string, error) {
	dirs, isSet := os.LookupEnv("PATH")
	if !isSet || strings.Contains(name, "/") {
		return exec.LookPath(name)
	}

	for dir := range strings.SplitSeq(dirs, ":") {
		dir = cmp.Or(dir, ".") // an empty entry means the working directory
		if path, err := exec.LookPath(dir + "/" + name); err == nil {
			return path, nil
		}
	}
	return "", &exec.Error{Name: name, Err: exec.ErrNotFound}
}
