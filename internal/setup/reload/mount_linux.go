package reload

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// IsStaleMount reports whether path is a single-file mount whose source has been replaced or deleted. Such a mount
// keeps the old content forever, so polling can't detect changes.
func IsStaleMount(path string) bool {
	var stat syscall.Stat_t
	hasNoLinks := syscall.Stat(path, &stat) == nil && stat.Nlink == 0

	// A zero link count isn't enough: some file systems always report zero, and a path under /proc can refer to a deleted file.
	return hasNoLinks && isMountPoint(path)
}

// mountEscapes escapes a path the way /proc/self/mountinfo does.
var mountEscapes = strings.NewReplacer(" ", `\040`, "\t", `\011`, "\n", `\012`, `\`, `\134`)

func isMountPoint(path string) bool {
	path, err := filepath.Abs(path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return false
	}

	const mountPoint = 4 // field index; see proc_pid_mountinfo(5)
	escaped := mountEscapes.Replace(path)
	mounts, _ := os.ReadFile("/proc/self/mountinfo") // without /proc, there is no way to tell
	for line := range strings.Lines(string(mounts)) {
		if fields := strings.Split(line, " "); len(fields) > mountPoint && fields[mountPoint] == escaped {
			return true
		}
	}
	return false
}
