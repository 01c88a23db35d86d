package embedded

import (
	"regexp"
	"runtime"
	"strings"

	"github.com/gofiber/fiber/v2"
)

// builtin names one of Fiber's own handlers that the gateway has to take into account.
type builtin string

const (
	builtinNone          builtin = ""
	builtinStatic        builtin = "Static"
	builtinFilesystem    builtin = "filesystem"
	builtinNetHTTP       builtin = "adaptor.HTTPHandler"
	builtinCache         builtin = "cache"
	builtinIdempotency   builtin = "idempotency"
	builtinEncryptCookie builtin = "encryptcookie"
)

func (b builtin) servesFiles() bool     { return b == builtinStatic || b == builtinFilesystem }
func (b builtin) storesResponses() bool { return b == builtinCache || b == builtinIdempotency }

// fiberSource matches one of Fiber's source files, in the module cache or a vendor directory.
var fiberSource = regexp.MustCompile(`gofiber/fiber/v2(?:@[^/]+)?/(.+)$`)

// builtinOf recognizes a handler by the file that defines it. Unlike its name, that doesn't depend on inlining, and the
// gateway doesn't have to link the package. It can't see through the host's own wrappers.
func builtinOf(handler fiber.Handler) builtin {
	handler = originalOf(handler)
	if handler == nil { // Fiber accepts that, as long as no request reaches it
		return builtinNone
	}

	code := runtime.FuncForPC(codeOf(handler))
	file, _ := code.FileLine(code.Entry())
	match := fiberSource.FindStringSubmatch(file)
	if match == nil {
		return builtinNone
	}

	switch match[1] {
	case "router.go":
		return builtinStatic
	case "middleware/filesystem/filesystem.go":
		return builtinFilesystem
	case "middleware/cache/cache.go":
		return builtinCache
	case "middleware/idempotency/idempotency.go":
		return builtinIdempotency
	case "middleware/encryptcookie/encryptcookie.go":
		return builtinEncryptCookie
	case "middleware/adaptor/adaptor.go":
		if !strings.Contains(code.Name(), ".HTTPMiddleware.") {
			return builtinNetHTTP
		}
	}
	return builtinNone
}
