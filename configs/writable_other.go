//go:build !unix

package configs

import "os"

// writable checks only that the path exists, because these systems have no simple test for permissions.
func writable(path string) error {
	_, err := os.Stat(path)
	return err
}
