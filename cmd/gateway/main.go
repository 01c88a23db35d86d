// Command gateway serves locks over HTTP, and can forward all other requests to an API.
package main

import (
	"cmp"

	"github.com/project-locks/gateway/cmd/gateway/command"
	"github.com/project-locks/gateway/internal/setup/build"
)

// version is set by the linker; see the Makefile.
var version string

func main() {
	build.Version = cmp.Or(version, build.Version)
	command.Main(command.Program{})
}
