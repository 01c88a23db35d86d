// Package projectlookup finds projects as a gateway with the same settings would. It reads the policy file and the
// registry directly, so no gateway has to be running.
package projectlookup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/directstore"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// registryTimeout is the timeout for reading the entire registry.
const registryTimeout = 30 * time.Second

// Projects combines the projects from the policy file and the registry, if there is one.
type Projects struct {
	Policy      *policy.Policy     // includes registered projects unless RegistryErr is set
	Registry    *registry.Registry // nil if not configured or unreadable
	hasFile     bool               // whether a policy file is configured
	RegistryErr error              // error from reading the registry
}

// Load reads the configured registry and merges it with settings.Policy. It doesn't create files or tables.
func Load(ctx context.Context, settings configs.Settings) Projects {
	return LoadWith(ctx, settings, func() (changes.Storage, error) { return directstore.OpenRegistryReader(settings.Registry) })
}

// LoadWith is like [Load], but calls open to open the registry.
func LoadWith(ctx context.Context, settings configs.Settings, open func() (changes.Storage, error)) Projects {
	k := Projects{Policy: settings.Policy, hasFile: settings.Policy != nil}
	if settings.Registry.Scheme == "" {
		return k
	}

	ctx, cancel := context.WithTimeout(ctx, registryTimeout)
	defer cancel()

	storage, err := open()
	if err == nil {
		defer storage.Close() //nolint:errcheck // only read
		config := registry.Config{Managers: settings.RegistryManagers, File: func() *policy.Policy { return settings.Policy }}
		k.Registry, err = registry.Load(ctx, storage, config)
	}

	switch {
	case errors.Is(err, storeerr.ErrInUse):
		k.RegistryErr = fmt.Errorf("can't see the registry %s, because it's %w, usually its gateway", settings.Registry, storeerr.ErrInUse)
	case err != nil:
		k.RegistryErr = fmt.Errorf("can't see the registry %s: %w", settings.Registry, err)
	default:
		k.Policy = k.Registry.Policy()
	}
	return k
}

// LoadForPolicy is like Load, for commands that read the policy file themselves and may run without the
// gateway's other settings.
func LoadForPolicy(ctx context.Context, env cli.Env, file *policy.Policy) (Projects, error) {
	settings, err := configs.LoadStore(map[string]string{
		"GATEWAY_REGISTRY":          env.Environ["GATEWAY_REGISTRY"],
		"GATEWAY_REGISTRY_MANAGERS": env.Environ["GATEWAY_REGISTRY_MANAGERS"],
	})
	if err != nil {
		return Projects{}, err
	}

	settings.Policy = file
	return Load(ctx, settings), nil
}

// UnreadableWarnings returns a warning if the registry can't be read.
func (k Projects) UnreadableWarnings() []string {
	if k.RegistryErr == nil {
		return nil
	}
	return []string{k.RegistryErr.Error() + "; this output omits the registry's projects, suspensions and revocations (see gateway project show)"}
}

// Findings returns warnings about conflicts between the policy file and the registry, such as a plan that is still in
// use but no longer defined.
func (k Projects) Findings() (warnings []string) {
	for _, problem := range k.Registry.Problems() {
		warnings = append(warnings, problem.String())
	}
	return append(warnings, k.Registry.Warnings()...)
}

// Warnings returns all warnings about the policy file and the registry.
func (k Projects) Warnings() []string {
	return slices.Concat(k.Policy.Warnings(), k.UnreadableWarnings(), k.Findings())
}
