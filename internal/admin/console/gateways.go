package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
)

// Fleet is the list of gateways, as one page knows it.
type Fleet struct {
	Gateways []fleet.Gateway
	Problem  error // why other gateways may be missing
	Alone    bool  // true if the gateways share no list, so only this one is known

	Reporting int      // number of gateways that aren't silent
	Versions  []string // distinct versions of the reporting gateways
	Policies  []string // distinct policy versions of the reporting gateways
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

// trouble returns the failures, differences and warnings of all gateways, without duplicates. unread has the entries
// for what this page couldn't read, which an outage may explain.
func (f Fleet) trouble(unread []Trouble) []Trouble {
	// Problems come before instances, and a loss in the registry before all, so that few doesn't cut them off.
	failures := inOutages(slices.Concat(f.collect(func(g fleet.Gateway) []Trouble { return slices.Concat(problemsAt(g), failingAt(g)) }), unread))
	slices.SortStableFunc(failures, func(a, b Trouble) int {
		return cmp.Or(compareBool(isRegistryLoss(b), isRegistryLoss(a)), compareUrgency(a, b))
	})

	return slices.Concat(few(failures, "/status"), few(f.differences(), "/status"), few(f.collect(warningsAt), "/status"))
}

var isRegistryLoss = startsWith(health.RegistryLacksChanges)

// Failing returns the routes, instances and issuers that fail at any gateway.
func (f Fleet) Failing() []Trouble {
	routesAt := func(g fleet.Gateway) []Trouble {
		return troubleOf(slices.DeleteFunc(g.ParseProblems(), func(p health.Problem) bool { return p.Title != health.RouteFailing }))
	}
	return append(f.collect(routesAt), f.collect(failingAt)...)
}

func failingAt(g fleet.Gateway) (found []Trouble) {
	// Other instances may serve the customers, and an instance keeps its state until its next request. If customers
	// suffer, the problem of their route is critical.
	for _, instance := range g.Instances {
		title := fmt.Sprintf("The instance %s is %s", cmp.Or(instance.Address, instance.Host), instance.State)
		found = append(found, Trouble{Bad: true, CanWait: true, Kind: upstreamKind, Title: title, Text: instance.Service, Link: "/routes"})
	}

	for _, issuer := range g.Issuers {
		problem := issuer.Problem()
		found = append(found, Trouble{Bad: true, Kind: "Issuer", Title: sentence(problem.Title), Text: problem.Details, Link: "/routes"})
	}
	return found
}

func problemsAt(g fleet.Gateway) []Trouble { return troubleOf(g.ParseProblems()) }

func troubleOf(problems []health.Problem) (found []Trouble) {
	for _, p := range problems {
		found = append(found, Trouble{Bad: true, Kind: "Problem", Title: sentence(p.Title), Text: p.Details, Link: cmp.Or(p.Link, "/status")})
	}
	return found
}

func warningsAt(g fleet.Gateway) (found []Trouble) {
	for i, text := range g.Warnings {
		if i >= g.Problems {
			found = append(found, Trouble{Kind: "Warning", Text: text, Link: "/status"})
		}
	}
	return found
}

// sentence returns a phrase with a capital first letter.
func sentence(phrase string) string {
	first, size := utf8.DecodeRuneInString(phrase)
	return strings.ToUpper(string(first)) + phrase[size:]
}

// collect returns the trouble that a function finds at each reporting gateway. Entries with the same title are merged.
// If only some gateways have an entry, its text names them.
func (f Fleet) collect(of func(fleet.Gateway) []Trouble) (all []Trouble) {
	titleOf := func(t Trouble) string { return cmp.Or(t.Title, t.Text) }

	names := map[string][]string{} // names of the gateways that have an entry, by its title
	for _, g := range f.Gateways {
		if g.Silent {
			continue
		}

		seen := map[string]bool{}
		for _, t := range of(g) {
			t.Text = health.OneLine(t.Text)
			title := titleOf(t)
			if names[title] == nil {
				all = append(all, t)
			}
			if !seen[title] {
				seen[title] = true
				names[title] = append(names[title], g.Name)
			}
		}
	}

	for i, t := range all {
		at := names[titleOf(t)]
		all[i].at = at
		if len(at) < f.Reporting {
			all[i].Text += " (at " + strings.Join(at, ", ") + ")"
		}
	}
	return all
}

// differences returns entries for differing policies and versions, and for gateways that have stopped reporting.
func (f Fleet) differences() (all []Trouble) {
	if len(f.Policies) > 1 {
		all = append(all, Trouble{Kind: "Gateways", Title: "The gateways have different policies", Text: strings.Join(f.Policies, ", "), Link: "/status"})
	}
	if len(f.Versions) > 1 {
		all = append(all, Trouble{Kind: "Gateways", Title: "The gateways have different versions", Text: strings.Join(f.Versions, ", "), Link: "/status"})
	}

	for _, g := range f.Gateways {
		if g.Silent {
			all = append(all, silence(g))
		}
	}

	slices.SortStableFunc(all, compareUrgency)
	return all
}

// silenceIsCritical is how long after its last report a silent gateway is critical. A check that runs every five minutes
// sees that once. Later it's a warning, because the gateway is most likely gone for good.
const silenceIsCritical = 6 * time.Minute

func silence(g fleet.Gateway) Trouble {
	age := time.Since(g.Reported)
	ifRunning := "it can't reach the store"
	if g.RegistryChange != nil {
		ifRunning += ", and may miss revocations"
	}

	text := "Its last report was " + span(age) + " ago. It may have crashed. If it's still running, " + ifRunning +
		". See docs/outages.md#a-gateway-has-fallen-silent"
	return Trouble{Bad: age < silenceIsCritical, Kind: "Gateways", Title: g.Name + " has fallen silent", Text: text, Link: "/status"}
}
