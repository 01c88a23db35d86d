// Command gateway is a reverse proxy that adds distributed locks, per-project quotas and an audit
// log to an API.
//
//	gateway dev      start with a local store, and show what to try
//	gateway check    check the GATEWAY_* environment variables and the policy file
//	gateway serve    start with those settings
//	gateway -h       list all commands
//
// The commands are implemented in [github.com/project-locks/gateway/cmd/gateway/command].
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
