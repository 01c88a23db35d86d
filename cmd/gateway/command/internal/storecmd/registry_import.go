package storecmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// registryImport implements "gateway registry import". It copies a policy file's projects and revocations directly into
// the registry database.
func registryImport(ctx context.Context, env cli.Env, args []string) (err error) {
	path := args[0]
	settings, err := serverenv.StoreSettings(env, env.Environ)
	if err != nil {
		return err
	}
	switch {
	case settings.Registry.Scheme == "":
		return errors.New("GATEWAY_REGISTRY: not set; use the same value as your gateways")
	case len(settings.RegistryManagers) == 0:
		// The import needs this list in order to skip the managers' projects. If they were imported, the registry API
		// couldn't revoke their keys, and an import can't be undone.
		return errors.New("GATEWAY_REGISTRY_MANAGERS: not set; use the same value as your gateways, so that the managers stay in the file")
	}

	file, err := policy.Read(path)
	if err != nil {
		return fmt.Errorf("invalid policy:\n%w", err)
	}
	env.Warn(file.Warnings())

	storage, err := directstore.OpenRegistryWriter(settings)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, storage.Close()) }()

	r, err := registry.Load(ctx, storage, registry.Config{Managers: settings.RegistryManagers, File: func() *policy.Policy { return file }})
	if err != nil {
		return fmt.Errorf("GATEWAY_REGISTRY: %w", err)
	}
	imported, err := r.Import(ctx)
	if errors.Is(err, changes.ErrNotApplied) {
		return fmt.Errorf("GATEWAY_REGISTRY: %w", err)
	}
	if err != nil {
		return fmt.Errorf("%w\nthe import is atomic and safe to repeat", err)
	}

	_, err = fmt.Fprint(env.Stdout, describeImport(imported, path))
	return err
}

func describeImport(imported registry.ImportResult, path string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "imported %s (projects: %d, revocations: %d)\n", path, len(imported.Added), imported.Revocations)
	if n := len(imported.Existing); n > 0 {
		fmt.Fprintf(&text, "already registered: %d; they keep their names, plans and limits, but get the file's revocations and suspensions\n", n)
	}

	for _, skipped := range imported.Skipped {
		fmt.Fprintf(&text, "keep %s in the file: %s\n", skipped.Project, skipped.Why)
	}

	if len(imported.Added)+len(imported.Existing) > 0 {
		text.WriteString("Once every gateway has GATEWAY_REGISTRY, fix any warnings and import again. Then remove the imported projects from the file.\n" +
			"If they stay in the file, a gateway that starts without the database will serve them and miss their later revocations.\n")
	}
	return text.String()
}
