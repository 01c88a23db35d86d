package clientconn

import (
	"bytes"
	"net"
)

const maxOrigin = 300 // bytes; enough for a scheme, any host name and a port

// originFinder captures the Origin header of a request whose headers span multiple reads. If the headers are too large
// or arrive too slowly, fasthttp discards them all. The gateway still needs the origin to set CORS headers on the error
// response.
type originFinder struct {
	searching bool
	origin    string
}

// search looks for the Origin header in the next part of a request; first is true for the first part. The search is
// skipped if the first part contains all the headers. A header line split across two parts is missed.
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
		f.searching = f.origin == "" && len(line) > len("\r") // an empty line ends the headers
	}
}

func (f *originFinder) foundOrigin() string { return f.origin }

// Origin returns the unvalidated Origin header of a request whose headers fasthttp couldn't read, or "" if unknown.
func Origin(c net.Conn) string {
	if f, ok := c.(interface{ foundOrigin() string }); ok {
		return f.foundOrigin()
	}
	return ""
}
