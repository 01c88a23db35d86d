package assembly

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// openRegistry loads and follows the registry in GATEWAY_REGISTRY, if there is one.
func (g *Gateway) openRegistry(open func(configs.Settings) (io.Closer, error)) error {
	if g.settings.Registry.Scheme == "" {
		return nil
	}

	opened, err := open(g.settings)
	if err != nil {
		return err
	}
	storage, ok := opened.(changes.Storage)
	if !ok {
		return errors.New("gateway.Config.Registry: its result is not a registry; use stores.Registry")
	}
	g.closeLater(storage)

	followed := registry.Follow(storage, registry.Config{
		Managers: g.settings.RegistryManagers, File: g.policy.Current, Timeout: g.settings.StoreTimeout, Logger: g.log,
	})
	g.closeLater(followed)
	g.policy.WarnWith(followed.View())
	g.registry = followed
	return nil
}

// keepReceipts starts checking the registry against the receipts, which are among the records.
func (g *Gateway) keepReceipts() {
	if g.registry == nil {
		return
	}

	// One server can have several names, so the URLs don't tell whether it's the same.
	place := cmp.Or(g.settings.AuditHistory.URL.Scheme, g.settings.Store.Scheme)
	mayShareServer := g.records.Shared && place == configs.SchemePostgres && g.settings.Registry.Scheme == configs.SchemePostgres

	stop := g.registry.KeepReceipts(registry.ReceiptsConfig{Lists: g.records.Lists(), MayShareServer: mayShareServer})
	g.onClose(func() error {
		stop()
		return nil
	})
}

// currentPolicy returns the file's policy, with the registered projects in it.
func (g *Gateway) currentPolicy() *policy.Policy {
	if g.registry == nil {
		return g.policy.Current()
	}
	return g.registry.Policy()
}

// withRegistered is currentPolicy for a new version of the file.
func (g *Gateway) withRegistered(file *policy.Policy) *policy.Policy {
	if g.registry == nil {
		return file
	}
	return file.WithRegistry(g.registry.View())
}

// registryChange returns the number of the last change that this gateway has read, or nil if it has no registry.
func (g *Gateway) registryChange() *int64 {
	if g.registry == nil {
		return nil
	}
	return new(g.registry.Status().Change)
}

// watchOthers returns the function that gets the other gateways from time to time, or nil if none is needed.
func (g *Gateway) watchOthers() func([]fleet.Gateway) {
	if g.registry == nil {
		return nil
	}

	return func(others []fleet.Gateway) {
		var names []string
		for _, other := range others {
			if !other.Silent && other.RegistryChange == nil {
				names = append(names, other.Name)
			}
		}
		slices.Sort(names)
		g.withoutRegistry.Store(&names)
	}
}

// registryProblems returns those of this gateway's registry, and one for other gateways that don't follow it.
func (g *Gateway) registryProblems() []health.Problem {
	problems := g.registry.Problems()
	if names := g.withoutRegistry.Load(); names != nil && len(*names) > 0 {
		problems = append(problems, health.Problem{
			Title:   "another gateway doesn't follow the registry, so it refuses issued keys and ignores revocations",
			Details: fmt.Sprintf("upgrade %s to 0.6.0 or later, and set GATEWAY_REGISTRY there", strings.Join(*names, ", ")),
		})
	}
	return problems
}
