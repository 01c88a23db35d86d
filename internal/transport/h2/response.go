package h2

import (
	"bytes"
	"errors"
	"net"
	"net/http"
	"strconv"
	"strings"
)

// part identifies a section of an HTTP/1.1 response.
type part int

const (
	statusLine part = iota
	headers
	plainBody
	chunks
	trailers
	finished // the response is complete
)

// response holds the state for translating a response to HTTP/2. It only parses output from the gateway's own server.
type response struct {
	w      http.ResponseWriter
	flush  func() error
	isHead bool

	next      part   // the part to which the next byte belongs
	line      []byte // the beginning of a line that was split between two writes
	status    int
	isChunked bool
	isEarly   bool  // true if the client may still be sending, which delays the end of the stream
	left      int64 // bytes remaining in the body or current chunk
	hasUnsent bool  // true if x/net may have data to flush
}

var errResponse = errors.New("the response is not valid HTTP/1.1")

// Write implements net.Conn. It blocks until flow control lets the data through. This keeps the stream open, and
// counted toward the connection limit, for as long as its data is in memory.
func (s *Stream) Write(p []byte) (int, error) {
	s.writing.Lock()
	defer s.writing.Unlock()

	r := &s.response
	if s.IsComplete() { // discard extra bytes, which can only be the body of an error response to a HEAD request
		return len(p), nil
	}

	err := s.withDeadline(&s.out, "write", func() error {
		if s.isDetached {
			return net.ErrClosed
		}
		r.isEarly = s.isUploading()
		return r.translate(p)
	})
	if err != nil {
		s.out.stop() // further writes would leave a gap in the body
		return 0, err
	}

	if r.next == finished {
		s.isComplete.Store(true)

		// If the client is still uploading, leave the stream open until Close. Linger will discard the rest of the
		// upload, but it can't start until the proxy has stopped reading the body.
		if !s.isUploading() {
			s.end()
		}
	}
	return len(p), nil
}

// translate sends the next bytes of the response.
func (r *response) translate(p []byte) (err error) {
	for len(p) > 0 && r.next != finished && err == nil {
		isData := r.left > 0 && (r.next == plainBody || r.next == chunks)
		if isData {
			p, err = r.takeData(p)
		} else {
			p, err = r.takeText(p)
		}
	}

	if err != nil || !r.hasUnsent {
		return err
	}
	r.hasUnsent = false
	return r.flush()
}

// takeData sends the bytes of p that belong to the body or the current chunk, and returns the rest.
func (r *response) takeData(p []byte) (rest []byte, err error) {
	n, err := r.w.Write(p[:min(int64(len(p)), r.left)])
	r.left -= int64(n)
	r.hasUnsent = true
	if r.left == 0 && r.next == plainBody {
		r.next = finished
	}
	return p[n:], err
}

// takeText consumes p up to the end of the line and returns the rest.
func (r *response) takeText(p []byte) (rest []byte, err error) {
	text, rest, isWhole := bytes.Cut(p, []byte("\n"))
	r.line = append(r.line, text...)
	if !isWhole {
		return nil, nil
	}

	line := string(bytes.TrimSuffix(r.line, []byte("\r")))
	r.line = r.line[:0]
	return rest, r.takeLine(line)
}

func (r *response) takeLine(line string) error {
	name, value, _ := strings.Cut(line, ":")
	value = strings.Trim(value, " \t")

	switch {
	case r.next == statusLine:
		return r.takeStatus(line)
	case r.next == headers && line == "":
		r.sendHead()
	case r.next == headers:
		return r.takeHeader(http.CanonicalHeaderKey(name), value)
	case r.next == chunks && line != "": // an empty line follows each chunk's data
		return r.takeChunkSize(line)
	case r.next == trailers && line == "":
		r.next = finished
	case r.next == trailers:
		r.w.Header().Add(http.TrailerPrefix+http.CanonicalHeaderKey(name), value)
	}
	return nil
}

func (r *response) takeStatus(line string) error {
	_, line, _ = strings.Cut(line, " ")
	code, _, _ := strings.Cut(line, " ")
	status, err := strconv.Atoi(code)
	if err != nil || status < 100 || status > 999 || status == http.StatusSwitchingProtocols {
		return errResponse
	}

	r.status = status
	r.next = headers
	return nil
}

func (r *response) takeHeader(name, value string) (err error) {
	switch name {
	case "Connection": // x/net would apply "close" to the whole connection, which other requests share
		return nil
	case "Upgrade", "Keep-Alive", "Proxy-Connection": // HTTP/2 forbids these
		return nil
	case "Transfer-Encoding":
		r.isChunked = true
		return nil
	case "Content-Length":
		if r.left, err = strconv.ParseInt(value, 10, 64); err != nil || r.left < 0 {
			return errResponse
		}
	}

	header := r.w.Header()
	header[name] = append(header[name], value)
	return nil
}

func (r *response) takeChunkSize(line string) (err error) {
	if r.left, err = strconv.ParseInt(line, 16, 64); err != nil || r.left < 0 {
		return errResponse
	}
	if r.left == 0 {
		r.next = trailers
	}
	return nil
}

func (r *response) sendHead() {
	if r.status < http.StatusOK {
		r.sendInterim()
		return
	}

	header := r.w.Header()
	if _, hasType := header["Content-Type"]; !hasType {
		header["Content-Type"] = nil // keeps x/net from guessing one
	}
	r.w.WriteHeader(r.status)
	clear(header) // x/net has a copy, and would mistake a leftover header for a trailer of the same name

	forbidsBody := r.isHead || r.status == http.StatusNoContent || r.status == http.StatusNotModified
	switch {
	case forbidsBody, !r.isChunked && r.left == 0:
		r.next = finished
		r.hasUnsent = r.isEarly // flush only if the stream stays open; ending it sends the headers anyway
	case r.isChunked:
		r.next = chunks
		r.left = 0
		r.hasUnsent = true
	default:
		r.next = plainBody
		r.hasUnsent = true
	}
}

// sendInterim sends a 1xx response such as 103 Early Hints. It skips 100 Continue, which x/net sends on the first read
// of the body.
func (r *response) sendInterim() {
	if r.status != http.StatusContinue {
		// Add a header that x/net has to strip, which forces it to copy the header map. Without a copy, x/net could
		// still be reading the map after a stream reset, racing with the clear call below.
		r.w.Header()["Transfer-Encoding"] = nil
		r.w.WriteHeader(r.status)
	}

	clear(r.w.Header())
	r.next = statusLine
	r.left = 0
	r.isChunked = false
}
