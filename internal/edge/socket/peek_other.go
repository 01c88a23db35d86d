//go:build !unix

package socket

import "net"

// peek can't look at a connection on this system. A disconnect is noticed only by reading or writing.
func peek(net.Conn) state { return silent }
