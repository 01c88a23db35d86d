package routing

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routekey"
)

// maxMistakes is the maximum number of mistakes that Check reports.
const maxMistakes = 20

// mistake is a reason to reject a policy.
type mistake struct {
	route *Route
	text  string // what is wrong, and how to correct it

	remedy string // key shared by all mistakes that the same advice fixes; empty if the advice is unique
	fixAt  *Route // the route to apply that advice to
}

// Check returns an error if the policy leaves a gap in a route's checks, or has a pattern that can't work as written. The
// policy parser can't detect this, because it also depends on the settings.
func Check(settings configs.Settings, from *policy.Policy) error {
	found := New(settings, from).mistakes()
	var all []error
	for _, m := range mergeRemedies(found[:min(len(found), maxMistakes)]) {
		all = append(all, errors.New(from.Warning(m.route.Line, "routes."+m.route.Prefix, m.text)))
	}
	if len(found) > maxMistakes {
		all = append(all, errors.New("and more errors"))
	}
	return errors.Join(all...)
}

// mistakes returns the table's mistakes. It may stop early once it has more than maxMistakes.
func (t *Table) mistakes() []mistake {
	// Report open writes first, because setting api_ignores_method_field to fix another route would hide them.
	reported := map[string]bool{} // paths that lack a route for some method
	found := t.openWrites(reported)
	flagged := map[*Route]bool{}
	for _, m := range found {
		flagged[m.route.Base] = true
	}

	entrances := t.entrances()
	for _, r := range t.routes {
		if len(found) > maxMistakes {
			break
		}

		all := []mistake{openAtHost(r), t.unclearSecret(r)}
		if t.HasPatterns() {
			bypass := mistake{route: r, text: t.otherEntrance(r, entrances)}
			all = append(all, t.openBelow(r), t.refusedPost(r, flagged), bypass, t.unlistedMethods(r, reported), t.liftedMethod(r), t.unlockedSubpaths(r))
			all = append(all, t.takeovers(r)...)
		}
		found = append(found, slices.DeleteFunc(all, func(m mistake) bool { return m.text == "" })...)
	}
	return found
}

// mergeRemedies keeps only the first mistake with each remedy. Its text then lists the other routes that need that remedy.
func mergeRemedies(found []mistake) (merged []mistake) {
	names := map[string][]string{}
	for _, m := range found {
		if m.remedy == "" || names[m.remedy] == nil {
			merged = append(merged, m)
		}
		if m.remedy != "" {
			names[m.remedy] = append(names[m.remedy], m.fixAt.Name())
		}
	}

	for i, m := range merged {
		if all := names[m.remedy]; len(all) > 1 {
			merged[i].text += ". The same applies to " + listOf(all[1:], "and")
		}
	}
	return merged
}

// listOf formats one or more items as in "a, b and c".
func listOf(items []string, conjunction string) string {
	last := len(items) - 1
	if last == 0 {
		return items[0]
	}
	return strings.Join(items[:last], ", ") + " " + conjunction + " " + items[last]
}

// examples returns sample paths for the route: its own path and, unless the route is exact, a subpath.
func (r *Route) examples() []string {
	if r.key.IsExact {
		return []string{r.key.Path()}
	}
	return []string{r.key.Path(), r.exampleBelow()}
}

func (r *Route) exampleBelow() string {
	return strings.TrimSuffix(r.key.Path(), "/") + "/" + routekey.Wildcard
}

// candidatesAt returns the candidates for one of r's sample paths.
func (t *Table) candidatesAt(r *Route, example string) *candidates {
	// A failure is safe to ignore, because every request for that path is then refused.
	found, _ := t.candidatesOf(r.Base, example, r.restOf(example), &candidateBuffers{})
	return &found
}

// restOf returns the part of one of r's sample paths after the base route's prefix.
func (r *Route) restOf(example string) parsedPath {
	rest, _ := parsePath(example[len(r.basePrefix()):], nil) // can't fail: routes contain no escapes
	return rest
}

// displayPath formats a sample path for a message.
func displayPath(example string) string {
	return fmt.Sprintf("%.100s", strings.ReplaceAll(example, routekey.Wildcard, "{x}"))
}

// withAllBelow returns the route's path with a trailing /*, for use in a message.
func (r *Route) withAllBelow() string {
	return fmt.Sprintf("%.100s/*", strings.TrimRight(routekey.WithoutMethod(r.Prefix), "/*"))
}

// openBelow returns a mistake if r leaves its subpaths less protected than its own path, or the zero value.
// Unlike a plain route, a pattern without a trailing /* matches only its exact path, which is easy to overlook. It's
// not an error if the policy gives those subpaths their own route for the same method.
func (t *Table) openBelow(r *Route) mistake {
	if !r.key.IsExact {
		return mistake{}
	}

	own := t.candidatesAt(r, r.key.Path())
	below := t.candidatesAt(r, r.exampleBelow())
	for _, method := range allMethods {
		namesThem := func(other *Route) bool {
			hasItsMethod := other.key.Method == r.key.Method || other.key.Method == method
			return hasItsMethod && r.key.Contains(&other.key)
		}
		if own.route(method) != r || below.best(namesThem) != nil {
			continue
		}

		other := below.route(method)
		if !other.access.hasOtherCallers(r.access) {
			continue
		}

		text := fmt.Sprintf("doesn't protect its subpaths, so %s is handled by %s, which allows %s. "+
			"To protect them, change the pattern to %s, or add that pattern as a separate route with its own auth%s%s",
			displayPath(below.path), other.Name(), other.callers(), strings.TrimSpace(r.key.Method+" "+r.withAllBelow()),
			notInherited(other, "the other route's"), orDenyBase(r, other))
		return mistake{route: r, text: text, remedy: fmt.Sprintf("cover the subpaths of %s, under %s", other.Name(), r.Base.Name()), fixAt: r}
	}
	return mistake{}
}

// orDenyBase returns the advice to close the broader route, or "" unless it's r's base route. Closing it takes
// one edit, no matter how many patterns have the same mistake.
func orDenyBase(r, broader *Route) string {
	if broader != r.Base {
		return ""
	}
	return ". Or give " + broader.Name() + " auth: deny, which fixes all such errors for that route but blocks the paths that no other route covers"
}

// notInherited returns the caveat for advice to add a route that takes over some of r's requests, or "" if none applies.
// The whose argument is the possessive that the caveat uses for r, such as "this one's".
func notInherited(r *Route, whose string) string {
	if !r.IsPattern() { // a new route inherits from plain routes
		return ""
	}

	isOwn := func(field policy.Explanation) bool { return field.Source == r.Prefix }
	hasOwnFields := slices.Contains([]string{r.PreflightFrom, r.CostFrom, r.GroupsFrom}, r.Prefix) || slices.ContainsFunc(r.Inheritable(), isOwn)
	if !hasOwnFields && !r.Unbilled && !r.IsLimitedAs(r.Prefix) {
		return ""
	}
	return "; a new route doesn't inherit " + whose + " remaining fields or limits, so repeat them"
}
