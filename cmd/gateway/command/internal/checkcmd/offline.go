package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/policycmd"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/internal/setup/reload"
	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/stores"
)

// checkOffline implements "gateway check --offline". The Debian package runs it to decide whether to restart the
// service, so it must fail if "gateway serve" would refuse a setting or a file, but not if a server is down. The old
// process is still running, so it binds no port, opens no store and creates no file.
func checkOffline(ctx context.Context, env cli.Env, settings configs.Settings, strict bool) error {
	var certificateWarnings []string
	var certificateErr error
	if settings.TLSCert != "" {
		certificateWarnings, certificateErr = checkCertificateFiles(settings)
	}

	warnings := slices.Concat(ineffective.All(settings), policycmd.MissingFilters(env.Hooks, settings), certificateWarnings, fileWarnings(env, settings))
	env.Warn(warnings)

	err := errors.Join(
		env.Hooks.Check(), open.CheckKeyFiles(ctx, settings), certificateErr, checkTracing(ctx), checkAuditPath(settings),
		stores.Validate(settings), checkRoutes(settings),
	)
	if err != nil {
		return err
	}

	fmt.Fprintln(env.Stdout, "configuration, policy and keys are valid; no server was contacted")
	return cli.CheckStrict(strict, warnings)
}

// checkAuditPath is like checkAudit, but doesn't open the file.
func checkAuditPath(settings configs.Settings) error {
	if input.Stream(settings.AuditLog) != nil {
		return nil
	}
	if err := disk.CheckWritable(settings.AuditLog); err != nil {
		return fmt.Errorf("GATEWAY_AUDIT_LOG: can't write %s: %w", settings.AuditLog, reload.WithUserID(err))
	}
	return nil
}
