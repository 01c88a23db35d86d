package storecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// registryCopyTimeout is far longer than a normal copy takes. It guards against a hung database or a missing standby.
const registryCopyTimeout = 10 * time.Minute

// registryCopy implements "gateway registry copy". It copies a registry into an empty one, or updates an earlier copy.
func registryCopy(ctx context.Context, env cli.Env, args []string) (err error) {
	from, fromErr := registrySettings(env, args[0])
	to, toErr := registrySettings(env, args[1])
	if err := errors.Join(nameArgumentInError("FROM", fromErr), nameArgumentInError("TO", toErr)); err != nil {
		return err
	}
	if string(from.Registry.Bytes()) == string(to.Registry.Bytes()) && from.Registry.Path == to.Registry.Path {
		return errors.New("FROM and TO are the same registry: choose another target")
	}

	ctx, cancel := context.WithTimeout(ctx, registryCopyTimeout)
	defer cancel()

	source, err := directstore.OpenRegistryReader(from.Registry)
	if err != nil {
		return nameArgumentInError("FROM", err)
	}
	defer func() { err = errors.Join(err, source.Close()) }()

	// A mistyped source URL looks like an empty registry. Fail before creating an empty target, which a gateway would
	// accept as valid.
	switch found, err := hasChangesFrom(ctx, source, 1); {
	case err != nil:
		return nameArgumentInError("FROM", err)
	case !found:
		return fmt.Errorf("FROM: the registry is missing or empty; check the URL (%s)", from.Registry)
	}

	target, err := directstore.OpenRegistryWriter(to)
	if err != nil {
		return nameArgumentInError("TO", err)
	}
	defer func() { err = errors.Join(err, target.Close()) }()

	// This is reported last, like the same error from "gateway store copy". A gateway can't be using a local file that
	// this command has opened.
	var runningErr error
	if from.Registry.Scheme != configs.SchemeBolt {
		runningErr = checkRegistryIdle(ctx, env)
	}

	copied, err := copyUnchanged(ctx, source, target)
	if err := cmp.Or(err, runningErr); err != nil {
		return err
	}
	_, err = fmt.Fprintf(env.Stdout, "copied %s to %s (changes: %d)\nLater changes aren't copied, so make none until every gateway has the new GATEWAY_REGISTRY.\n",
		from.Registry, to.Registry, copied)
	return err
}

// copyUnchanged copies all changes. It fails if the source changed during the copy, since the target could then be
// missing a revocation.
func copyUnchanged(ctx context.Context, source, target changes.Storage) (int, error) {
	copied, err := registry.Copy(ctx, source, target)
	if err != nil {
		return 0, err
	}

	switch found, err := hasChangesFrom(ctx, source, int64(copied)+1); {
	case err != nil:
		return 0, fmt.Errorf("copied %d %s, but FROM may have later ones: %w", copied, humanize.Plural(copied, "change"), err)
	case found:
		return 0, fmt.Errorf("FROM changed during the copy, so TO is missing the changes after number %d: "+
			"stop all writes to the registry and run this command again", copied)
	}
	return copied, nil
}

func hasChangesFrom(ctx context.Context, storage changes.Storage, number int64) (found bool, err error) {
	err = storage.Read(ctx, changes.Query{From: number, Limit: 1}, func(changes.Change) error {
		found = true
		return nil
	})
	return found, err
}

// registrySettings returns the registry settings for a FROM or TO argument.
func registrySettings(env cli.Env, argument string) (configs.Settings, error) {
	url, err := urlArgument(env, argument)
	if err != nil {
		return configs.Settings{}, err
	}

	environ := map[string]string{"GATEWAY_REGISTRY": url}
	if strings.HasPrefix(url, configs.SchemePostgres) {
		environ["GATEWAY_POSTGRES_REQUIRE_STANDBY"] = env.Environ["GATEWAY_POSTGRES_REQUIRE_STANDBY"]
	}

	settings, err := configs.LoadStore(environ)
	if err == nil && settings.Registry.Scheme == "" {
		err = errors.New("empty; use postgres://HOST:PORT/DATABASE or bolt://PATH")
	}
	return settings, err
}

// nameArgumentInError rewrites err to refer to the named argument instead of GATEWAY_REGISTRY. err may be nil.
func nameArgumentInError(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", name, input.WithoutSetting(err, "GATEWAY_REGISTRY"))
}
