package command

import (
	"context"
	"fmt"
	"runtime"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/setup/build"
)

func (p process) version(_ context.Context, args []string) error {
	if err := cli.Parse(p.flags("version"), args); err != nil {
		return err
	}
	_, err := fmt.Fprintf(p.stdout, "gateway %s, commit %s, %s\n", build.Version, build.Commit(), runtime.Version())
	return err
}
