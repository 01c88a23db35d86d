package embedded

import (
	"path"
	"reflect"
	"runtime"
	"strings"
	"sync"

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
	builtinSkip          builtin = "skip"
)

func (b builtin) servesFiles() bool     { return b == builtinStatic || b == builtinFilesystem }
func (b builtin) storesResponses() bool { return b == builtinCache || b == builtinIdempotency }

// fiberDir is the directory that Fiber was compiled from. With a replace directive, it can have any name.
var fiberDir = func() string {
	file, _ := definitionOf(reflect.ValueOf(fiber.New).Pointer())
	return path.Dir(file)
}()

// definitionOf returns the file and full name of the function at an address.
func definitionOf(address uintptr) (file, function string) {
	code := runtime.FuncForPC(address)
	file, _ = code.FileLine(code.Entry())
	return file, code.Name()
}

// builtinOf recognizes a handler by the file that defines it. Unlike its name, that doesn't depend on inlining, and the
// gateway doesn't have to link the package. It can't see through wrappers.
func builtinOf(handler fiber.Handler) builtin {
	handler, _ = unwrap(handler)
	if handler == nil { // Fiber accepts that, as long as no request reaches it
		return builtinNone
	}
	return builtinDefinedIn(definitionOf(codeOf(handler)))
}

// builtinDefinedIn returns the builtin that a function belongs to, given the function's file and full name.
func builtinDefinedIn(file, function string) builtin {
	name, isFibers := strings.CutPrefix(file, fiberDir+"/")
	if !isFibers {
		return builtinNone
	}

	switch name {
	case "router.go":
		return builtinStatic
	case "middleware/filesystem/filesystem.go":
		return builtinFilesystem
	case "middleware/cache/cache.go":
		isDisabled := strings.HasSuffix(function, "/cache.New.func1") // the no-op that New returns for a negative Expiration
		if !isDisabled {
			return builtinCache
		}
	case "middleware/idempotency/idempotency.go":
		return builtinIdempotency
	case "middleware/encryptcookie/encryptcookie.go":
		return builtinEncryptCookie
	case "middleware/skip/skip.go":
		return builtinSkip
	case "middleware/adaptor/adaptor.go":
		if !strings.Contains(function, ".HTTPMiddleware.") {
			return builtinNetHTTP
		}
	}
	return builtinNone
}

// storesCalledBySkip returns the cache and idempotency middleware that Fiber's skip middleware has called for the current
// request. It reads the call stack, where middleware stays until later handlers return. That is slow, so check cheaper
// conditions first.
func storesCalledBySkip() (found []builtin) {
	var callers [64]uintptr
	var callee builtin

	for skipped := 0; ; skipped += len(callers) {
		count := runtime.Callers(skipped, callers[:])
		for _, pc := range callers[:count] {
			caller := builtinAt(pc)
			if caller == builtinSkip && callee.storesResponses() {
				found = append(found, callee)
			}
			callee = caller
		}

		if count < len(callers) {
			return found
		}
	}
}

// storeInsideSkip returns the cache or idempotency middleware that the innermost skip middleware on the call stack has called.
func storeInsideSkip() builtin {
	var callers [32]uintptr // only the gateway's wrappers and Fiber's router lie in between
	for _, pc := range callers[:runtime.Callers(0, callers[:])] {
		switch kind := builtinAt(pc); {
		case kind.storesResponses():
			return kind
		case kind == builtinSkip:
			return builtinNone
		}
	}
	return builtinNone
}

// builtinsByPC caches the results of builtinAt. It holds at most one entry for each call site in the program.
var builtinsByPC sync.Map

// builtinAt returns the builtin whose code contains pc, a program counter from runtime.Callers.
func builtinAt(pc uintptr) builtin {
	kind, isKnown := builtinsByPC.Load(pc)
	if !isKnown {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		kind = builtinDefinedIn(frame.File, frame.Function)
		builtinsByPC.Store(pc, kind)
	}
	return kind.(builtin) //nolint:errcheck // the map holds only builtin values
}
