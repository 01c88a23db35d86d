package proxy

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2/utils"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

const (
	maxResponseHead = 256 << 10             // bytes; the same limit as in browsers
	smallBodyWait   = 10 * time.Millisecond // how long to wait for a small body so that it can be sent with the head
)

// response is the head of the upstream's response. The reason, headers, upgrade and acknowledgment fields point into the read
// buffer, so they are valid only until the next read.
type response struct {
	status    int
	reason    []byte
	headers   []header // the headers to pass on to the client
	size      int      // size of the whole head in bytes; 0 if it hasn't arrived completely
	length    int64    // length of the body in bytes; -1 if unknown
	chunked   bool
	keepAlive bool // true if the connection may be reused after the body has been read

	connection []string // values of the Connection headers, which name the hop-by-hop headers
	upgrade    []byte   // protocols that the upstream offers or has switched to
	trailers   []byte   // comma-separated names declared in Trailer headers
	ack        []byte   // see stamp.go
}

type header struct{ name, value []byte }

var errInvalidResponse = errors.New("invalid HTTP response")

// invalidResponse returns errInvalidResponse with a reason for the log. The reason must not quote a header's value,
// which may be a secret.
func invalidResponse(reason string) error { return fmt.Errorf("%w: %s", errInvalidResponse, reason) }

// readResponse reads the head of the final response. It also waits briefly for a small body. Most small bodies
// arrive with the head or right after it, and the client can then get both in one write.
func (x *exchange) readResponse() (err error) {
	r := &x.response
	for waited := false; ; {
		// Parse what has arrived so far. Another read can move the buffered bytes, so each pass starts over.
		received, _ := x.reader.Peek(x.reader.Buffered()) // can't fail: the bytes are buffered
		if *r, err = parseResponse(received, x.buffers.headers[:0]); err != nil {
			return err
		}
		x.proxy.dropSecret(r)
		x.dropCORSHeaders(r)

		isFinal := r.status >= http.StatusOK || r.status == http.StatusSwitchingProtocols
		if isFinal {
			x.deadline.Store(0) // the response arrived in time
		}

		awaitsBody := !waited && len(received) == r.size && r.length > 0 && r.length <= readerSize/2 && !x.hasNoBody()
		switch {
		case r.size == 0: // the head is incomplete
			err = x.readMore(received)
		case isFinal && awaitsBody:
			waited = true
			_ = x.conn.SetReadDeadline(time.Now().Add(smallBodyWait)) // if this fails, so does the next read
			if err = x.readMore(received); errors.Is(err, os.ErrDeadlineExceeded) {
				err = nil // send the head without the body
			}
			_ = x.conn.SetReadDeadline(time.Time{})
		case isFinal:
			_, _ = x.reader.Discard(r.size)
			return nil
		default: // an interim response; the final one follows
			err = x.passInformational()
			_, _ = x.reader.Discard(r.size)
		}
		if err != nil {
			return err
		}
	}
}

// readMore blocks until more than len(received) bytes are buffered, growing the buffer if it is full. The buffered
// bytes may move, so the caller must not use the received slice afterward.
func (x *exchange) readMore(received []byte) error {
	switch {
	case len(received) >= maxResponseHead:
		return invalidResponse("the headers are too large")
	case len(received) == x.reader.Size():
		larger := io.MultiReader(bytes.NewReader(bytes.Clone(received)), x.conn)
		x.reader = *bufio.NewReaderSize(larger, 4*len(received))
	}

	_, err := x.reader.Peek(len(received) + 1)
	return err
}

// parseResponse parses a response head from the bytes received so far, appending the parsed headers to headers. If the
// head is still incomplete, the result's size is 0.
//
// Parsing is strict because a client that interpreted the response differently could mistake part of it for a second
// response (response splitting).
func parseResponse(received []byte, headers []header) (response, error) {
	line, lines, complete := cutLine(received)
	if !complete {
		return response{}, nil
	}

	version, rest, _ := bytes.Cut(line, []byte(" "))
	code, reason, _ := bytes.Cut(rest, []byte(" "))
	status, err := strconv.Atoi(string(code)) // Atoi accepts a sign, but a code like +99 fails the range check below
	isHTTP11 := string(version) == "HTTP/1.1"
	switch {
	case !isHTTP11 && string(version) != "HTTP/1.0":
		return response{}, invalidResponse("it doesn't begin with HTTP/1.1 or HTTP/1.0")
	case err != nil || len(code) != 3 || status < 100:
		return response{}, invalidResponse("the status code isn't a number from 100 to 999")
	case !httpguts.ValidHeaderFieldValue(utils.UnsafeString(reason)):
		return response{}, invalidResponse("the reason phrase contains a control character")
	}

	r := response{status: status, reason: reason, headers: headers, length: -1, keepAlive: isHTTP11}
	for {
		if line, lines, complete = cutLine(lines); !complete {
			return response{}, nil
		}
		if len(line) == 0 {
			break
		}

		name, value := parseHeader(line)
		if !isValidHeader(name, value) {
			return response{}, invalidHeader(line, name)
		}
		if err := r.add(name, value); err != nil {
			return response{}, err
		}
	}

	switch {
	case r.chunked && r.length >= 0:
		return response{}, invalidResponse("it has both Content-Length and Transfer-Encoding")
	case r.chunked && !isHTTP11:
		return response{}, invalidResponse("HTTP/1.0 doesn't allow Transfer-Encoding")
	}

	// Headers listed in Connection are hop-by-hop, so don't forward them.
	if r.connection != nil {
		r.keepAlive = r.keepAlive && !httpguts.HeaderValuesContainsToken(r.connection, "close")
		r.headers = slices.DeleteFunc(r.headers, func(h header) bool {
			return httpguts.HeaderValuesContainsToken(r.connection, string(h.name))
		})
	}

	r.size = len(received) - len(lines)
	return r, nil
}

// invalidHeader returns the error for a line that failed isValidHeader.
func invalidHeader(line, name []byte) error {
	switch {
	case isBlank(line[0]):
		return invalidResponse("a header is folded over several lines")
	case len(name) == 0:
		return invalidResponse("a header line is missing its name or colon")
	case !httpguts.ValidHeaderFieldName(string(name)):
		return invalidResponse("a header name contains a space or another invalid character")
	}
	return invalidResponse(fmt.Sprintf("the value of %.64s contains a control character", name))
}

// add processes one header. It records connection and framing information and keeps the header if it should be
// forwarded. It returns an error if the header makes the body length ambiguous.
func (r *response) add(name, value []byte) error {
	switch is := func(header string) bool { return request.IsHeader(name, header) }; {
	case is("Content-Length"):
		length, err := strconv.ParseUint(string(value), 10, 63)
		if err != nil {
			return invalidResponse("Content-Length isn't a valid number")
		}
		if r.length >= 0 && r.length != int64(length) {
			return invalidResponse("Content-Length is repeated with another value")
		}
		r.length = int64(length)
	case is("Transfer-Encoding"):
		if r.chunked {
			return invalidResponse("Transfer-Encoding is repeated")
		}
		if !bytes.EqualFold(value, []byte("chunked")) {
			return invalidResponse("Transfer-Encoding has a value other than chunked")
		}
		r.chunked = true
	case is("Connection"):
		if !bytes.EqualFold(value, []byte("keep-alive")) { // the usual value
			r.connection = append(r.connection, string(value))
		}
	case is("Upgrade"):
		r.upgrade = value
	case is(protocol.HeaderCounted): // never passed on, because it may also be an echo of the stamp
		r.ack = value
	case is("Trailer"):
		r.trailers = append(append(r.trailers, value...), ',')
	case is("Keep-Alive"), is("Proxy-Connection"), is("Proxy-Authenticate"), is("Proxy-Authorization"), is("TE"), is("HTTP2-Settings"),
		is("Date"), is(protocol.HeaderRequestID): // dropped: hop-by-hop headers, and two that the gateway sets itself
	case is("WWW-Authenticate") && authenticatesConnection(value), is("Persistent-Auth") && bytes.EqualFold(value, []byte("true")):
		r.keepAlive = false // the upstream ties this connection to a user, so it must not be reused
		fallthrough
	default:
		r.headers = append(r.headers, header{name, value})
	}
	return nil
}

// readTrailers reads the trailers that follow the last chunk. fasthttp sends them to the client after the body.
func (x *exchange) readTrailers() error {
	to := &x.client.Response.Header
	for size := 0; ; {
		line, err := x.reader.ReadSlice('\n')
		if err != nil {
			return err
		}

		size += len(line)
		if line, _, _ = cutLine(line); len(line) == 0 {
			return nil
		}

		name, value := parseHeader(line)
		if size > readerSize || !isValidHeader(name, value) {
			return invalidResponse("the trailers are too large or malformed")
		}

		x.checkCostTrailer(name)

		// Apply the header filters to the trailer by adding it to an empty response and checking whether it survives.
		trailer := response{}
		isValid := trailer.add(name, value) == nil
		x.proxy.dropSecret(&trailer)
		x.dropCORSHeaders(&trailer)
		x.dropFixedHeaders(&trailer)

		isWrong := x.compresses && isDigest(name) // the digest covers the uncompressed body
		isForClient := isValid && len(trailer.headers) > 0 && !isWrong
		if isForClient && to.AddTrailerBytes(name) == nil { // fails for forbidden trailer names
			to.AddBytesKV(name, value)
		}
	}
}
