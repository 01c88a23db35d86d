//go:build !unix

package disk

import "os"

// writable checks only that the path exists, because non-Unix systems have no simple permission check.
func writable(path string) error {
	_, err := os.Stat(path)
	return err
}
