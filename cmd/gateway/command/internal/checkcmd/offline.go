package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/policycmd"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/setup/open"
)

// checkOffline implements "gateway check --offline". The Debian package runs it to decide whether to restart the
// service, so a server that is down must not make it fail.
func checkOffline(ctx context.Context, env cli.Env, settings configs.Settings, strict bool) error {
	certificateWarnings, certificateErr := checkCertificates(settings)
	warnings := slices.Concat(ineffective.All(settings), policycmd.MissingFilters(env.Hooks, settings), certificateWarnings, fileWarnings(env, settings))
	env.Warn(warnings)

	var keysAtURL *auth.KeyURL
	if settings.JWKSURL.IsSet() {
		keysAtURL = new(auth.KeyURL) // like a gateway that has just started and fetched no keys yet
	}
	_, keysErr := open.Verifier(settings, keysAtURL, new(auth.Issuers))

	err := errors.Join(env.Hooks.Check(), keysErr, certificateErr, checkTracing(ctx), checkAudit(settings), checkRoutes(settings))
	if err != nil {
		return err
	}

	fmt.Fprintln(env.Stdout, "configuration, policy and keys are valid; no server was contacted")
	return cli.CheckStrict(strict, warnings)
}
