package request

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// These errors refuse a request that another server could parse differently.
var (
	errVersion  = Invalid("The HTTP version must be 1.1 or 1.0.")
	errTarget   = Invalid("The request target must be a path, without a scheme or host.")
	errFragment = Invalid("The request target must not have a fragment.")
	ErrLine     = Invalid("Each header must be on a single line that ends with CRLF.")
	errName     = Invalid("A header name must not contain a space.")
	errFraming  = Invalid("The body length is ambiguous: send either 'Content-Length' or 'Transfer-Encoding: chunked', but not both.")
)

const maxHeaderLines = 256 // bounds memory use, since a parsed header is many times larger than its raw line

var errManyLines = &ErrorResponse{
	Status: fiber.StatusRequestHeaderFieldsTooLarge, Code: protocol.CodeHeadersTooLarge,
	Text: fmt.Sprintf("The request has more than %d headers.", maxHeaderLines),
}

// Headers records which headers of interest to the gateway are present in a request. Most requests have few of them, so
// this avoids needless lookups.
type Headers struct {
	RequestID, Authorization, Connection, Upgrade, Fence, Stamp, Via bool

	noAuditedIDs bool // true if the request is known to have none of the headers that readIDs looks for
}

// IsHeader reports whether name equals header, ignoring case.
func IsHeader(name []byte, header string) bool {
	return len(name) == len(header) && strings.EqualFold(utils.UnsafeString(name), header)
}

// CheckFraming rejects a request that an upstream server could parse as two requests (request smuggling). A rejection
// also closes the connection.
func CheckFraming(c *fasthttp.RequestCtx) error {
	err := RecordOf(c).FramingErr
	if err == nil && clientconn.HasBareLF(c.Conn()) {
		err = ErrLine
	}
	if err != nil {
		c.SetConnectionClose()
	}
	return err
}

// Inspect returns an error for anything that fasthttp accepts but another server may parse differently.
// RFC 9112 doesn't allow clients to send any of it.
func Inspect(h *fasthttp.RequestHeader) (Headers, error) {
	has, err := InspectLines(h)
	target := h.RequestURI()
	switch {
	case !h.IsHTTP11() && string(h.Protocol()) != "HTTP/1.0":
		err = errVersion
	case target[0] != '/', len(h.Host()) == 0 && bytes.HasPrefix(target, []byte("//")): // without a Host header, a target like //x could name a host
		err = errTarget
	case bytes.IndexByte(target, '#') >= 0:
		err = errFragment
	}
	return has, err
}

// InspectLines checks the raw header lines, because parsing loses information: fasthttp joins folded lines and drops
// any Content-Length or Transfer-Encoding header that it doesn't use.
//
// If InspectLines returns early, it sets has.RequestID to true, since that header may be among the unread lines.
func InspectLines(h *fasthttp.RequestHeader) (has Headers, err error) {
	var hasLength, hasEncoding bool
	has.noAuditedIDs = true
	lines := 0
	for line := range bytes.Lines(h.RawHeaders()) {
		if lines++; lines > maxHeaderLines && len(line) > len("\r\n") { // the empty last line isn't a header
			return Headers{RequestID: true}, errManyLines
		}
		if line[0] == ' ' || line[0] == '\t' || !bytes.HasSuffix(line, []byte("\r\n")) {
			return Headers{RequestID: true}, ErrLine
		}

		name, _, _ := bytes.Cut(line, []byte(":"))
		switch {
		case bytes.IndexByte(name, ' ') >= 0:
			return Headers{RequestID: true}, errName
		case IsHeader(name, fiber.HeaderContentLength):
			hasLength = true
		case IsHeader(name, fiber.HeaderTransferEncoding):
			hasEncoding = true
		case IsHeader(name, protocol.HeaderRequestID):
			has.RequestID = true
		case IsHeader(name, fiber.HeaderAuthorization):
			has.Authorization = true
		case IsHeader(name, fiber.HeaderConnection):
			has.Connection = true
		case IsHeader(name, fiber.HeaderUpgrade):
			has.Upgrade = true
		case IsHeader(name, protocol.HeaderFence):
			has.Fence = true
		case IsHeader(name, protocol.HeaderCounted):
			has.Stamp = true
		case IsHeader(name, protocol.HeaderVia):
			has.Via = true
		case IsHeader(name, requestid.Header), IsHeader(name, "traceparent"), IsHeader(name, protocol.HeaderLockToken):
			has.noAuditedIDs = false
		}
	}

	// fasthttp keeps Transfer-Encoding only if it's chunked, so an empty value means another encoding.
	if hasEncoding && (hasLength || len(h.Peek(fiber.HeaderTransferEncoding)) == 0) {
		err = errFraming
	}
	return has, err
}
