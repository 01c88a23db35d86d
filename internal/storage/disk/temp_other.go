//go:build !linux && !windows

package disk

import "os"

func tempFile(dir string) (*os.File, error) { return createAndUnlink(dir) }
