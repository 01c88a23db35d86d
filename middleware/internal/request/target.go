package request

import (
	"bytes"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/registry/calls"
)

// IsForLocks reports whether a request target refers to /locks or one of its subpaths.
func IsForLocks(target []byte) bool { return IsAtOrBelow(target, "/locks") }

// IsAtOrBelow reports whether a request target refers to path or one of its subpaths.
func IsAtOrBelow(target []byte, path string) bool {
	rest, found := bytes.CutPrefix(target, []byte(path))
	return found && (len(rest) == 0 || rest[0] == '/' || rest[0] == '?')
}

// NotFound serves paths that no route matches.
func NotFound(c *fiber.Ctx) error {
	if err := CheckFraming(c.Context()); err != nil {
		return err
	}
	return fiber.ErrNotFound
}

// RegistryPath is the path of the registry's endpoints.
const RegistryPath = calls.Path
