package request

import (
	"bytes"
	"errors"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/registry/calls"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// MayWait reports whether this request may block. It returns false when the listener is almost out of connections, or
// when this client has almost used up its share. The remaining connections are reserved for lock requests.
func MayWait(c *fasthttp.RequestCtx) bool {
	return !clientconn.PressureOn(c.Conn()).IsReserved()
}

func IsForLocks(target []byte) bool { return IsAtOrBelow(target, "/locks") }

// IsAtOrBelow reports whether a request target refers to path or one of its subpaths.
func IsAtOrBelow(target []byte, path string) bool {
	rest, found := bytes.CutPrefix(target, []byte(path))
	return found && (len(rest) == 0 || rest[0] == '/' || rest[0] == '?')
}

// SmallBody is the size limit, in bytes, up to which a forwarded body is read in full before the handler is called.
// This keeps a client from tying up the upstream by sending a small body slowly.
const SmallBody = 8 << 10

// NotFound serves paths that no route matches.
func NotFound(c *fiber.Ctx) error {
	if RecordOf(c.Context()) == nil {
		return ErrForeignApp
	}
	if err := CheckFraming(c.Context()); err != nil {
		return err
	}
	return fiber.ErrNotFound
}

// ErrForeignApp is returned for requests routed by an app that NewApp didn't create. Such an app's settings could have
// altered the lock key.
var ErrForeignApp = errors.New("this handler needs an app from middleware.NewApp; in any other app, use Gateway.Handler from the gateway package")

const RegistryPath = calls.Path
