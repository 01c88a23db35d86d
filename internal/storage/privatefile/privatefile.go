// Package privatefile writes files that hold a secret.
package privatefile

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/moby/sys/atomicwriter"
)

// Write atomically replaces the file at path with one that only its owner can read.
func Write(path string, content []byte) error {
	path, err := resolveParents(path)
	if err != nil {
		return err
	}
	return atomicwriter.WriteFile(path, content, 0o600)
}

// resolveParents resolves each ".." in path as the operating system does. atomicwriter would just drop the preceding
// element, and so write to the wrong directory if that element, or the working directory, is a symbolic link.
func resolveParents(path string) (string, error) {
	if runtime.GOOS == "windows" || !strings.Contains(path, "../") { // Windows also just drops the element
		return path, nil
	}

	dir, name := filepath.Split(path)
	if !filepath.IsAbs(dir) {
		working, err := os.Getwd()
		if err != nil {
			return "", err
		}
		dir = working + "/" + dir // filepath.Join would drop the element too
	}

	dir, err := filepath.EvalSymlinks(dir)
	return filepath.Join(dir, name), err
}
