package open

import (
	"fmt"
	"os"
	"slices"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/transport/spool"
)

// CheckTempDir returns an error if a route buffers request bodies but the gateway can't create temporary files for them.
func CheckTempDir(settings configs.Settings, p *policy.Policy) error {
	buffers := func(r *routing.Route) bool { return r.Forwards() && r.BuffersBodies(false) }
	if !slices.ContainsFunc(routing.New(settings, p).Routes(), buffers) {
		return nil
	}

	if err := spool.CheckDir(os.TempDir()); err != nil {
		return fmt.Errorf("large uploads will be refused: %w; %s", err, spool.Advice)
	}
	return nil
}
