package checkcmd

import (
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/keycmd"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/policycmd"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/projectcmd"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// app contains this package's commands and any others that its tests run.
var app = cli.Program{Commands: slices.Concat(Commands, StatusCommands, keycmd.Commands, policycmd.Commands, projectcmd.Commands)}
