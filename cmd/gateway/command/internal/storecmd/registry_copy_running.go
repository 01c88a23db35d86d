package storecmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/internal/text/spelling"
	"github.com/project-locks/gateway/stores"
)

// heartbeatsTimeout is short because workers can't renew while the gateways are stopped for a copy.
const heartbeatsTimeout = 5 * time.Second

// checkRegistryIdle returns an error if a gateway seems to be running, and prints a warning if it can't tell.
func checkRegistryIdle(ctx context.Context, env cli.Env) error {
	const risk = "don't switch registries yet: TO will miss any key that is revoked through a running gateway. "

	switch names, err := runningGateways(ctx, env); {
	case errors.Is(err, storeerr.ErrInUse):
		return fmt.Errorf(risk+"Stop the gateway and run this command again: %w", err)
	case err != nil:
		fmt.Fprintf(env.Stderr, "warning: can't tell whether the gateways have stopped; run this command with their settings, or check manually: %v\n", err)
	case len(names) > 0:
		return fmt.Errorf(risk+"Stop these gateways and run this command again: %s. A killed gateway is listed for 70 seconds, "+
			"so you can ignore this error if all of them were killed before the copy began", spelling.Printable(strings.Join(names, ", ")))
	}
	return nil
}

// runningGateways returns the names of the gateways that are writing heartbeats. A registry has no heartbeats, so they
// come from GATEWAY_AUDIT_HISTORY or GATEWAY_STORE.
func runningGateways(ctx context.Context, env cli.Env) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, heartbeatsTimeout)
	defer cancel()

	settings, err := configs.LoadStore(env.Environ)
	if err != nil {
		return nil, err
	}

	_, keeper := stores.FromSettings(settings)
	if !settings.AuditHistory.URL.IsSet() {
		locks, err := directstore.OpenExisting(settings)
		if err != nil {
			return nil, err
		}
		defer locks.Close() //nolint:errcheck // it was only read

		keeper = backend.Of(locks)
	}

	records, err := history.OpenToRead(keeper)
	if err != nil {
		return nil, err
	}
	defer records.Close() //nolint:errcheck // likewise

	return usage.RunningOnlyIn(ctx, history.UsageAndListsOf(records).Lists, lists.InMemory())
}
