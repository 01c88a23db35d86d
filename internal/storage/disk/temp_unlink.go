//go:build !windows

package disk

import "os"

// createAndUnlink creates a file and removes its name. A crash between the two steps leaves only an empty file.
func createAndUnlink(dir string) (*os.File, error) {
	file, err := os.CreateTemp(dir, "gateway-")
	if err != nil {
		return nil, err
	}

	if err := os.Remove(file.Name()); err != nil {
		_ = file.Close() // it's empty
		return nil, err
	}
	return file, nil
}
