//go:build !linux

package reload

// IsStaleMount always returns false, because only Linux supports single-file mounts.
func IsStaleMount(string) bool { return false }
