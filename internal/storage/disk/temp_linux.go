package disk

import (
	"os"

	"golang.org/x/sys/unix"
)

// tempFile creates a file that never has a name, if the file system supports that.
func tempFile(dir string) (*os.File, error) {
	if file, err := os.OpenFile(dir, os.O_RDWR|os.O_EXCL|unix.O_TMPFILE, 0o600); err == nil {
		return file, nil
	}
	return createAndUnlink(dir)
}
