//go:build !unix && !windows

package socket

// peekSocket can't look at a socket on this system. A disconnect is noticed only by reading or writing.
func peekSocket(uintptr) state { return silent }
