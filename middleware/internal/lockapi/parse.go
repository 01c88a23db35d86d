package lockapi

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/lockkey"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// maxRawKey is the length of a key with every character percent-encoded.
const maxRawKey = 3 * protocol.MaxKey

const (
	minTTL = int64(lockcore.MinTTL / time.Second)
	maxTTL = int64(lockcore.MaxTTL / time.Second)
)

// parse builds the lock command for a request. Even on error, command.Key is set if the key was valid.
func parse(c *fiber.Ctx, op lockcore.Op) (command lockcore.Command, err error) {
	command.Op = op
	if op == lockcore.List {
		return parseList(c)
	}
	if command.Key, err = decodeKey(c.Params("key")); err != nil {
		return command, err
	}

	switch op {
	case lockcore.Acquire, lockcore.Renew, lockcore.Release:
		if command.Owner, err = lockToken(c.Request().Header.PeekAll(protocol.HeaderLockToken)); err != nil {
			return command, err
		}
	case lockcore.ForceRelease:
		command.FencingToken, err = ifMatch(c.Request().Header.PeekAll(fiber.HeaderIfMatch))
	case lockcore.Read, lockcore.List, lockcore.NoOp:
	}

	if op == lockcore.Acquire || op == lockcore.Renew {
		if command.Holder, err = parseHolder(c.Request().Header.PeekAll(protocol.HeaderHolder)); err != nil {
			return command, err
		}
		err = readLease(c, &command)
	}
	return command, err
}

// pageSizeCap is the maximum number of locks per page, even if the client asks for more. Hundreds of concurrent
// requests for larger pages would tie up the store for seconds and delay other projects.
const pageSizeCap = 100

// parseList parses the query of a list request. The command's Key is the key prefix to match.
func parseList(c *fiber.Ctx) (command lockcore.Command, err error) {
	query := c.Context().QueryArgs()
	command = lockcore.Command{Op: lockcore.List, Key: string(query.Peek("prefix")), After: string(query.Peek("cursor")), Limit: 50}
	if !lockkey.IsPrefix(command.Key) {
		command.Key = "" // keeps the invalid prefix out of the audit log
		return command, request.Invalid(fmt.Sprintf("The 'prefix' parameter can be at most %d characters long and may contain only ASCII letters, digits, '.', '_', ':' and '-'.", protocol.MaxKey))
	}
	if !lockkey.IsPrefix(command.After) {
		return command, request.Invalid("The 'cursor' parameter is invalid: send the 'next_cursor' value from the previous page, or omit it for the first page.")
	}

	if limit := string(query.Peek("limit")); limit != "" {
		if command.Limit, err = strconv.Atoi(limit); err != nil || command.Limit < 1 || command.Limit > protocol.MaxPage {
			return command, request.Invalid(fmt.Sprintf("The 'limit' parameter must be from 1 to %d.", protocol.MaxPage))
		}
	}
	command.Limit = min(command.Limit, pageSizeCap)
	return command, nil
}

// parseHolder parses the optional holder name.
func parseHolder(values [][]byte) (string, error) {
	if len(values) == 0 {
		return "", nil
	}
	if len(values) > 1 || !isHolder(string(values[0])) {
		return "", request.Invalid(fmt.Sprintf("The %s header must have 1 to %d printable ASCII characters.", protocol.HeaderHolder, protocol.MaxHolder))
	}
	return string(values[0]), nil
}

func isHolder(name string) bool {
	return name != "" && len(name) <= protocol.MaxHolder && !strings.ContainsFunc(name, isNotPrintableASCII)
}

func isNotPrintableASCII(r rune) bool { return r < ' ' || r > '~' }

// ifMatch parses the If-Match header and returns the fencing token of the lease to free. If the header is absent, it
// returns 0, which matches any lease.
func ifMatch(values [][]byte) (int64, error) {
	if len(values) == 0 {
		return 0, nil
	}

	// The tag is a fencing token in double quotes. Fencing tokens have at most 53 bits.
	tag := values[0]
	if len(values) == 1 && len(tag) > 2 && tag[0] == '"' && tag[len(tag)-1] == '"' {
		if token, err := strconv.ParseUint(string(tag[1:len(tag)-1]), 10, 53); err == nil && token > 0 {
			return int64(token), nil
		}
	}
	return 0, request.Invalid("The If-Match header must be the lock's ETag, which is its fencing token in double quotes.")
}

// decodeKey decodes a path segment once and checks the key. The result shares no memory with the
// request.
func decodeKey(raw string) (string, error) {
	if len(raw) > maxRawKey {
		return "", request.Invalid(fmt.Sprintf("The lock key is longer than %d characters.", protocol.MaxKey))
	}

	key, err := url.PathUnescape(raw)
	if err != nil {
		return "", request.Invalid("The lock key has invalid percent-encoding.")
	}
	if err := protocol.CheckKey(key); err != nil {
		return "", request.Invalid(err.Error())
	}
	return string([]byte(key)), nil
}

func lockToken(values [][]byte) (uuid.UUID, error) {
	if len(values) == 0 {
		return uuid.Nil, request.Invalid("The " + protocol.HeaderLockToken + " header is missing; send a UUID that you generate.")
	}
	if len(values) == 1 && protocol.IsUUID(values[0]) {
		if token, err := uuid.ParseBytes(values[0]); err == nil && token != uuid.Nil {
			return token, nil
		}
	}
	return uuid.Nil, request.Invalid("The " + protocol.HeaderLockToken + " header must be a single 36-character UUID, and can't be all zeros.")
}

// readLease parses the body of an acquire or a renewal into command.
func readLease(c *fiber.Ctx, command *lockcore.Command) error {
	body, err := readBody(c)
	if err != nil {
		return err
	}
	decoded, err := decodeBody(body)
	if err != nil {
		return request.Invalid("The body must be " + err.Error() + `, like {"ttl_seconds": 30}.`)
	}

	if decoded.ttlSeconds < minTTL || decoded.ttlSeconds > maxTTL {
		return request.Invalid(fmt.Sprintf("ttl_seconds must be from %d to %d.", minTTL, maxTTL))
	}
	command.TTL = time.Duration(decoded.ttlSeconds) * time.Second

	if !decoded.hasSlots {
		return nil
	}
	if command.Op != lockcore.Acquire {
		return request.Invalid("The 'slots' field is allowed only when acquiring a lock. " +
			"To renew the lease, omit the field and use the URL in the acquire response's Location header.")
	}
	if decoded.slots < 1 || decoded.slots > slots.Max {
		return request.Invalid(fmt.Sprintf("The 'slots' field must be from 1 to %d.", slots.Max))
	}
	if ending := slots.Key("", int(decoded.slots)); len(command.Key)+len(ending) > protocol.MaxKey {
		return request.Invalid(fmt.Sprintf("A lock key with slots can be at most %d characters long, because the gateway appends a suffix like %s.",
			protocol.MaxKey-len(ending), ending))
	}
	command.Slots = int(decoded.slots)
	return nil
}

// readBody returns the body of a lock request. It refuses one that is compressed, incomplete, or larger than MaxBody.
func readBody(c *fiber.Ctx) ([]byte, error) {
	header := &c.Request().Header
	if len(header.Peek(fiber.HeaderContentEncoding)) > 0 {
		return nil, request.Invalid("The body must not be compressed: remove the Content-Encoding header.")
	}
	if header.ContentLength() > protocol.MaxBody {
		return nil, fiber.ErrRequestEntityTooLarge
	}

	stream := c.Context().RequestBodyStream()
	if stream == nil {
		return nil, nil
	}
	body, err := readAll(c.Context().Conn(), stream, header.ContentLength())
	if err == nil && len(body) <= protocol.MaxBody {
		if header.ContentLength() < 0 {
			_ = c.Request().CloseBodyStream() // so that discardRefusedBody doesn't set a timer for each 409
		}
		return body, nil
	}

	c.Context().SetConnectionClose() // the rest of the body would look like the next request
	switch {
	case err == nil:
		return nil, fiber.ErrRequestEntityTooLarge
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, fiber.ErrRequestTimeout
	}
	return nil, request.Invalid("The request body was incomplete.")
}

// readAll reads a body of the given length. If the length is unknown (negative), it reads up to MaxBody+1 bytes so that
// the caller can detect an oversized body.
func readAll(conn net.Conn, body io.Reader, length int) ([]byte, error) {
	if length >= 0 { // fasthttp has already buffered the body
		data := make([]byte, length)
		_, err := io.ReadFull(body, data)
		return data, err
	}

	// Let the listener evict this connection while it waits for the body. The request hasn't reached the quota check
	// yet, so eviction is the only limit on how many requests can stall here.
	clientconn.AwaitBody(conn)
	data, err := io.ReadAll(io.LimitReader(body, protocol.MaxBody+1))
	if !clientconn.BeginRequest(conn) {
		return nil, net.ErrClosed
	}
	return data, err
}

// defaultHolder returns a holder name, like "key_2026_07 at 10.0.0.7", for a client that didn't send one. The name
// normally starts with the API key's id. Tokens from external issuers have random ids, so their subject is used
// instead.
func defaultHolder(caller request.Caller, address string) string {
	name := caller.KeyID
	if caller.Issuer != "" {
		name = caller.UserID
	}

	// To stay within MaxHolder characters, truncate an overlong subject and omit an overlong key id.
	const cut = "..."
	place := " at " + address
	if space := protocol.MaxHolder - len(place); len(name) > space && caller.Issuer != "" {
		name = name[:space-len(cut)] + cut
	}

	if name != "" && isHolder(name+place) {
		return name + place
	}
	return address
}
