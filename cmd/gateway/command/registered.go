package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// registryTimeout limits the time that a command takes to read the whole registry.
const registryTimeout = 30 * time.Second

// knownProjects is what a command knows about projects: the policy file, and the registry if there is one.
type knownProjects struct {
	policy      *policy.Policy     // has the registered projects too, unless unseen is set
	registry    *registry.Registry // nil if none is set, or it can't be read
	hasFile     bool               // whether a policy file is set
	registryErr error              // why the registry can't be read
}

// loadProjects adds the registry that the settings name to their policy. It creates no file or table.
func loadProjects(ctx context.Context, settings configs.Settings) knownProjects {
	return loadProjectsWith(ctx, settings, func() (changes.Storage, error) { return openRegistryReader(settings.Registry) })
}

func loadProjectsWith(ctx context.Context, settings configs.Settings, open func() (changes.Storage, error)) knownProjects {
	k := knownProjects{policy: settings.Policy, hasFile: settings.Policy != nil}
	if settings.Registry.Scheme == "" {
		return k
	}

	ctx, cancel := context.WithTimeout(ctx, registryTimeout)
	defer cancel()

	storage, err := open()
	if err == nil {
		defer storage.Close() //nolint:errcheck // only read
		config := registry.Config{Managers: settings.RegistryManagers, File: func() *policy.Policy { return settings.Policy }}
		k.registry, err = registry.Load(ctx, storage, config)
	}

	switch {
	case errors.Is(err, storeerr.ErrInUse):
		k.registryErr = fmt.Errorf("can't see the registry %s, because it's %w, usually its gateway", settings.Registry, storeerr.ErrInUse)
	case err != nil:
		k.registryErr = fmt.Errorf("can't see the registry %s: %w", settings.Registry, err)
	default:
		k.policy = k.registry.Policy()
	}
	return k
}

// projectsForPolicy is like readKnown, for a command that reads a policy file by itself, and may lack the gateway's other settings.
func (p process) projectsForPolicy(ctx context.Context, file *policy.Policy) (knownProjects, error) {
	settings, err := configs.LoadStore(map[string]string{
		"GATEWAY_REGISTRY":          p.environ["GATEWAY_REGISTRY"],
		"GATEWAY_REGISTRY_MANAGERS": p.environ["GATEWAY_REGISTRY_MANAGERS"],
	})
	if err != nil {
		return knownProjects{}, err
	}

	settings.Policy = file
	return loadProjects(ctx, settings), nil
}

// unreadableWarnings returns a warning if the registry can't be read.
func (k knownProjects) unreadableWarnings() []string {
	if k.registryErr == nil {
		return nil
	}
	return []string{k.registryErr.Error() + "; so this leaves out its projects, suspensions and revocations, which gateway project show has"}
}

// findings returns the places where the policy file doesn't fit the registry, such as a plan that it has dropped.
func (k knownProjects) findings() (warnings []string) {
	for _, problem := range k.registry.Problems() {
		warnings = append(warnings, problem.String())
	}
	return append(warnings, k.registry.Warnings()...)
}

// warnings returns the warnings about the policy file, by itself and together with the registry.
func (k knownProjects) warnings() []string {
	return slices.Concat(k.policy.Warnings(), k.unreadableWarnings(), k.findings())
}
