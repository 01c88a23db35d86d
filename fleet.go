package gateway

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/build"
	"github.com/project-locks/gateway/internal/edge/upstream"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/usage"
)

// joinFleet starts reporting this gateway to the others. Call it when all other parts exist.
func (g *Gateway) joinFleet() {
	name := build.Instance()
	var cache warningCache
	describe := func() fleet.Gateway {
		return fleet.Gateway{
			Name: name, Version: build.Version, PolicyVersion: g.policy.Status().Version,
			Warnings:  slices.Concat(g.troubles(), g.settings.Warnings, cache.get(g)),
			Instances: g.failingInstances(), Issuers: g.failingIssuers(),
		}
	}
	g.fleet = fleet.Start(fleet.Config{Lists: g.lists, Private: !g.sharedRows, Describe: describe, Logger: g.log})
	g.closeLater(g.fleet)
}

// silentGateways returns the gateways that have stopped reporting.
func (g *Gateway) silentGateways(ctx context.Context) (silent []usage.Silence, err error) {
	all, err := g.fleet.List(ctx)
	for _, other := range all {
		if other.Silent {
			silent = append(silent, usage.Silence{Gateway: other.Name, LastReport: other.Reported})
		}
	}
	return silent, err
}

// warningCache has the warnings about the current policy, which take time to work out.
type warningCache struct {
	mu       sync.Mutex
	known    bool
	policy   *policy.Policy
	serving  bool
	warnings []string
}

func (c *warningCache) get(g *Gateway) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	current, serving := g.policy.Current(), g.serving.Load()
	if !c.known || c.policy != current || c.serving != serving {
		c.known = true
		c.policy = current
		c.serving = serving
		c.warnings = g.policyWarnings()
	}
	return c.warnings
}

// troubles returns what goes wrong at the moment.
func (g *Gateway) troubles() (texts []string) {
	for _, err := range []error{g.room.warning(), g.policyProblem(), g.audit.Err(), g.archive.Err(), g.usage.Err()} {
		if err != nil {
			texts = append(texts, err.Error())
		}
	}
	return texts
}

func (g *Gateway) failingInstances() (failing []fleet.Instance) {
	if g.proxy == nil {
		return nil
	}
	for _, i := range g.proxy.Instances() {
		if i.State == upstream.Failing || i.State == upstream.Unreachable {
			failing = append(failing, fleet.Instance{Service: i.Service, Host: i.Host, Address: i.Address, State: i.State})
		}
	}
	return failing
}

func (g *Gateway) failingIssuers() (failing []fleet.Issuer) {
	sets := g.keySets()
	if sets.LastError != "" {
		failing = append(failing, fleet.Issuer{Name: "GATEWAY_JWKS_URL", Error: sets.LastError})
	}
	for _, name := range slices.Sorted(maps.Keys(sets.Issuers)) {
		if problem := sets.Issuers[name].LastError; problem != "" {
			failing = append(failing, fleet.Issuer{Name: name, Error: problem})
		}
	}
	return failing
}
