package clientconn

import (
	"bytes"
	"net"
)

const maxOrigin = 300 // bytes; enough for a scheme, any host name and a port

// originFinder remembers the Origin header of a request whose head doesn't arrive in one read. If the head turns out
// to be too large or too slow, the server discards all its headers, but the error response still needs the origin.
type originFinder struct {
	searching bool
	origin    string
}

// search looks for the Origin header in the next part of a request; first is true for the request's first part. If that
// part has the whole head, no search is needed. It misses a line that is split between two parts.
func (f *originFinder) search(part []byte, first bool) {
	if first {
		f.searching = !bytes.Contains(part, []byte("\r\n\r\n"))
	}

	for f.searching {
		line, rest, complete := bytes.Cut(part, []byte("\n"))
		if !complete {
			return
		}
		if name, value, _ := bytes.Cut(line, []byte(":")); bytes.EqualFold(name, []byte("Origin")) && len(value) <= maxOrigin {
			f.origin = string(bytes.TrimSpace(value))
		}
		part = rest
		f.searching = f.origin == "" && len(line) > len("\r") // an empty line ends the head
	}
}

func (f *originFinder) foundOrigin() string { return f.origin }

// Origin returns the unchecked Origin header of a request whose head the server couldn't read, or "" if it's unknown.
func Origin(c net.Conn) string {
	if f, ok := c.(interface{ foundOrigin() string }); ok {
		return f.foundOrigin()
	}
	return ""
}
