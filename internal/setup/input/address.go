package input

import "net"

// IsLoopback reports whether a listener on address, given as HOST:PORT, can be reached only from this machine.
func IsLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}
