package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/records/fleet"
)

// Fleet is the list of gateways, as one page knows it.
type Fleet struct {
	Gateways []fleet.Gateway
	Problem  error // why other gateways may be missing
	Alone    bool  // there is no shared list

	Reporting int      // number of gateways that aren't silent
	Versions  []string // of those
	Policies  []string // likewise
}

func (c *Console) gateways(w http.ResponseWriter, r *http.Request) {
	c.render(w, r, http.StatusOK, "gateways", c.readFleet(r.Context()))
}

func (c *Console) readFleet(ctx context.Context) Fleet {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	f := Fleet{Alone: c.Alone}
	f.Gateways, f.Problem = c.Gateways(ctx)
	for _, g := range f.Gateways {
		if !g.Silent {
			f.Reporting++
			f.Versions = appendNew(f.Versions, g.Version)
			f.Policies = appendNew(f.Policies, g.PolicyVersion)
		}
	}
	return f
}

func appendNew(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// trouble returns what any gateway reports, each thing once.
func (f Fleet) trouble() []Trouble {
	return slices.Concat(few(f.Failing(), "/routes"), few(f.differences(), "/status"), few(f.warnings(), "/status"))
}

// Failing returns the instances and issuers that fail at any gateway.
func (f Fleet) Failing() []Trouble {
	return f.collect(func(g fleet.Gateway) (found []Trouble) {
		for _, instance := range g.Instances {
			title := fmt.Sprintf("The instance %s is %s", cmp.Or(instance.Address, instance.Host), instance.State)
			found = append(found, Trouble{Bad: true, Kind: "Upstream", Title: title, Text: instance.Service, Link: "/routes"})
		}
		for _, issuer := range g.Issuers {
			found = append(found, Trouble{Bad: true, Kind: "Issuer", Title: "The keys of " + issuer.Name + " can't be read", Text: issuer.Error, Link: "/routes"})
		}
		return found
	})
}

func (f Fleet) warnings() []Trouble {
	return f.collect(func(g fleet.Gateway) (found []Trouble) {
		for _, warning := range g.Warnings {
			found = append(found, Trouble{Kind: "Warning", Text: warning, Link: "/status"})
		}
		return found
	})
}

// collect merges what several gateways report alike. Unless all of them do, it says which.
func (f Fleet) collect(of func(fleet.Gateway) []Trouble) (all []Trouble) {
	names := map[Trouble][]string{}
	for _, g := range f.Gateways {
		if g.Silent {
			continue
		}
		for _, t := range of(g) {
			if names[t] == nil {
				all = append(all, t)
			}
			names[t] = append(names[t], g.Name)
		}
	}
	for i, t := range all {
		if len(names[t]) < f.Reporting {
			all[i].Text += " (at " + strings.Join(names[t], ", ") + ")"
		}
	}
	return all
}

func (f Fleet) differences() (all []Trouble) {
	if len(f.Policies) > 1 {
		all = append(all, Trouble{Kind: "Gateways", Title: "The gateways have different policies", Text: strings.Join(f.Policies, ", "), Link: "/status"})
	}
	if len(f.Versions) > 1 {
		all = append(all, Trouble{Kind: "Gateways", Title: "The gateways have different versions", Text: strings.Join(f.Versions, ", "), Link: "/status"})
	}
	for _, g := range f.Gateways {
		if g.Silent {
			text := "Its last report was " + span(time.Since(g.Reported)) + " ago. It may have crashed, or lost its connection to the store."
			all = append(all, Trouble{Bad: true, Kind: "Gateways", Title: g.Name + " has fallen silent", Text: text, Link: "/status"})
		}
	}
	return all
}
