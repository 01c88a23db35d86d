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

// trouble returns the failures, differences and warnings of all gateways, without duplicates.
func (f Fleet) trouble() []Trouble {
	failures := f.collect(func(g fleet.Gateway) []Trouble { return slices.Concat(failingAt(g), problemsAt(g)) })
	return slices.Concat(few(failures, "/status"), few(f.differences(), "/status"), few(f.collect(warningsAt), "/status"))
}

// Failing returns the routes, instances and issuers that fail at any gateway.
func (f Fleet) Failing() []Trouble {
	routes := slices.DeleteFunc(f.collect(problemsAt), func(t Trouble) bool { return t.Title != sentence(health.RouteFailing) })
	return append(routes, f.collect(failingAt)...)
}

func failingAt(g fleet.Gateway) (found []Trouble) {
	for _, instance := range g.Instances {
		title := fmt.Sprintf("The instance %s is %s", cmp.Or(instance.Address, instance.Host), instance.State)
		found = append(found, Trouble{Bad: true, Kind: "Upstream", Title: title, Text: instance.Service, Link: "/routes"})
	}

	for _, issuer := range g.Issuers {
		problem := issuer.Problem()
		found = append(found, Trouble{Bad: true, Kind: "Issuer", Title: sentence(problem.Title), Text: problem.Details, Link: "/routes"})
	}
	return found
}

// problemsAt returns a gateway's problems, which are the first g.Problems elements of g.Warnings.
func problemsAt(g fleet.Gateway) (found []Trouble) {
	for i, text := range g.Warnings {
		if i < g.Problems {
			problem := health.Parse(text)
			link := cmp.Or(g.Links[problem.Title], "/status")
			found = append(found, Trouble{Bad: true, Kind: "Problem", Title: sentence(problem.Title), Text: problem.Details, Link: link})
		}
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
		if at := names[titleOf(t)]; len(at) < f.Reporting {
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
			text := "Its last report was " + span(time.Since(g.Reported)) + " ago. It may have crashed, or lost its connection to the store."
			all = append(all, Trouble{Bad: true, Kind: "Gateways", Title: g.Name + " has fallen silent", Text: text, Link: "/status"})
		}
	}
	return all
}
