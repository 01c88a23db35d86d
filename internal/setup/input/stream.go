package input

import "os"

// Stream returns the standard stream that a log name refers to, or nil. It also recognizes paths like /dev/stdout so
// that callers don't have to open them. Opening such a path fails if the stream is a socket (as under systemd) or
// belongs to another user.
func Stream(name string) *os.File {
	switch name {
	case "stdout", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1":
		return os.Stdout
	case "stderr", "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2":
		return os.Stderr
	}
	return nil
}
