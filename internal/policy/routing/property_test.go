package routing

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// forms maps each auth setting to the callers it admits, one letter per caller:
//
//	n  no credential
//	p  preflight
//	a  anon key
//	u  user
//	k  service key
//	m  service key with the admin permission
//	o  service key of another project
//	s  service key of a suspended project
var forms = map[string]string{
	"off":                                    "npaukmos",
	"optional":                               "npaukmos",
	"required":                               "ukmos",
	"required, preflight: forward":           "pukmos",
	"service_role":                           "kmos",
	"{roles: [anon, authenticated]}":         "au",
	"{roles: [authenticated]}":               "u",
	"{roles: [authenticated, service_role]}": "ukmo",
	"{roles: [service_role], permissions: [admin]}":                             "m",
	"{roles: [service_role], projects: [6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11]}": "km",
	"{roles: [service_role]}":                                                   "kmo",
	"deny":                                                                      "",
}

// modelRoute models a route as the manual describes it. It shares no code with this package.
type modelRoute struct {
	prefix     string // empty for the default route
	auth       string // empty if not set
	passes     string
	host, base string
	strip      bool
	stripped   string // the prefix that is removed
	hasHost    bool
	hasCost    bool
	free       bool // billable: false
	billed     bool // whether requests are billed
	cost       int  // credits per request
}

func (r modelRoute) atUpstream(path string) string {
	return r.base + strings.TrimPrefix(path, r.stripped)
}

// root returns the upstream path that the route's prefix maps to.
func (r modelRoute) root() string { return r.atUpstream(r.prefix) }

func isBelow(path, prefix string) bool { return strings.HasPrefix(path+"/", prefix+"/") }

// pathsUpTo returns all paths of up to n segments.
func pathsUpTo(n int) (paths []string) {
	for _, name := range []string{"/a", "/b", "/c"} {
		paths = append(paths, name)
		if n > 1 {
			for _, rest := range pathsUpTo(n - 1) {
				paths = append(paths, name+rest)
			}
		}
	}
	return paths
}

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

func randomPolicy(random *rand.Rand, proxyAuth string, auths []string) (routes []modelRoute, text string) {
	routes = []modelRoute{{passes: forms[proxyAuth], host: "local", billed: proxyAuth != "off"}}
	text = "routes:\n"
	prefixes := pathsUpTo(2)
	random.Shuffle(len(prefixes), func(i, j int) { prefixes[i], prefixes[j] = prefixes[j], prefixes[i] })
	for _, prefix := range prefixes[:1+random.IntN(4)] {
		r := modelRoute{prefix: prefix, auth: pick(random, "", pick(random, auths...), pick(random, auths...)), host: "local", strip: random.IntN(3) == 0}
		var fields []string
		if r.auth != "" {
			fields = append(fields, "auth: "+r.auth)
		}
		if r.free = random.IntN(4) == 0; r.free {
			fields = append(fields, "billable: false")
		}
		if cost := random.IntN(6); !r.free && r.auth != "off" && cost < 3 {
			r.cost = cost
			r.hasCost = true
			fields = append(fields, fmt.Sprint("cost: ", cost))
		}
		if r.strip {
			r.stripped = prefix
			fields = append(fields, "strip_prefix: true")
		}
		if name := pick(random, "", "", "localhost", "127.0.0.1", "other"); name != "" {
			r.hasHost = true
			r.base = pick(random, "", "", "/a", "/b", "/a/b")
			if name == "other" {
				r.host = name
			}
			fields = append(fields, "upstream: 'http://"+name+r.base+"'")
		}
		routes = append(routes, r)
		text += fmt.Sprintf("  %s: {%s}\n", prefix, strings.Join(fields, ", "))
	}
	return inherit(routes, proxyAuth), text
}

// inherit fills in the upstream, the callers and the price of each route but the first, which is the default route.
func inherit(routes []modelRoute, proxyAuth string) []modelRoute {
	slices.SortStableFunc(routes, func(a, b modelRoute) int { return len(a.prefix) - len(b.prefix) })
	auths := map[string]string{}
	costs := map[string]int{}
	for i := 1; i < len(routes); i++ {
		r := &routes[i]
		parent := routeOf(routes[:i], r.prefix)
		above := parent.prefix
		if !r.hasHost {
			r.host, r.base = parent.host, parent.base
			r.stripped = cmp.Or(r.stripped, parent.stripped)
		}

		auth := r.auth
		if auth == "" && auths[above] != "off" && auths[above] != "optional" {
			auth = strings.TrimSuffix(auths[above], ", preflight: forward")
		}
		auths[r.prefix] = auth
		if !r.hasCost && !r.free && auth != "off" {
			r.cost = costs[above]
		}
		costs[r.prefix] = r.cost

		auth = cmp.Or(auth, proxyAuth)
		r.passes = forms[auth]
		r.billed = !r.free && auth != "off"
		if auth == "off" || (auth == "deny" && !r.hasCost) {
			r.cost = 0
		}
	}
	return routes
}

// owners returns the routes to host whose root is the longest prefix of the upstream path.
func owners(routes []modelRoute, host, path string) (nearest []modelRoute) {
	for _, r := range routes {
		switch {
		case r.host != host || !isBelow(path, r.root()):
		case len(nearest) == 0 || len(r.root()) > len(nearest[0].root()):
			nearest = []modelRoute{r}
		case len(r.root()) == len(nearest[0].root()):
			nearest = append(nearest, r)
		}
	}
	return nearest
}

func routeOf(routes []modelRoute, path string) (found modelRoute) {
	for _, r := range routes {
		if isBelow(path, r.prefix) && len(r.prefix) >= len(found.prefix) {
			found = r
		}
	}
	return found
}

// unexplainedLeak describes how a request on route r bypasses another route's checks.
// It returns "" if there is no bypass, or if the policy explicitly allows it.
func unexplainedLeak(routes []modelRoute, r modelRoute, path string) string {
	exceeds := func(other modelRoute) bool {
		return strings.ContainsFunc(r.passes, func(caller rune) bool { return !strings.ContainsRune(other.passes, caller) })
	}
	isExplicit := r.auth != ""
	others := slices.DeleteFunc(slices.Clone(routes), func(other modelRoute) bool { return other.prefix == r.prefix })
	if above := routeOf(others, r.prefix); r.prefix != "" && exceeds(above) && !isExplicit {
		return "it admits more than " + above.prefix + " above it"
	}
	for _, owner := range owners(others, r.host, r.atUpstream(path)) {
		isNarrower := len(r.root()) > len(owner.root())
		isException := isNarrower && (isExplicit || len(r.base) > len(owner.root()))
		evadesBill := (r.free && owner.billed || r.cost < owner.cost) && r.passes != "" && !isNarrower // a narrower route sets its own price
		if exceeds(owner) && !isException || evadesBill {
			return "it reaches " + r.atUpstream(path) + ", which belongs to " + cmp.Or(owner.prefix, "the default route")
		}
	}
	return ""
}

// No request may reach an upstream path without the auth and billing that the path's route requires, unless the policy
// explicitly allows it or there is an error or a warning about the route that the request took.
func TestTable_RandomPoliciesHaveNoUnreportedBypass(t *testing.T) {
	random, paths := rand.New(rand.NewPCG(34, 1)), pathsUpTo(4)
	auths := slices.Sorted(maps.Keys(forms))
	var sound, warned, closed int
	for range 3000 {
		proxyAuth := pick(random, "off", "optional", "required")
		routes, text := randomPolicy(random, proxyAuth, auths)
		parsed, err := policy.Parse("p", []byte(text))
		if err != nil {
			if !strings.Contains(err.Error(), "inherits auth: deny") {
				t.Fatalf("parsing the policy:\n%s%v", text, err)
			}
			continue
		}
		table := New(configs.Settings{ProxyAuth: proxyAuth, Upstream: configs.UpstreamURL{Scheme: "http", Host: "localhost"}}, parsed)
		warnings := table.Warnings()
		for _, m := range table.mistakes() {
			warnings = append(warnings, Warning{m.route, m.text})
		}
		if len(warnings) == 0 {
			sound++
		}
		for _, path := range paths {
			found, err := table.Find(path)
			if err != nil {
				closed++
				continue
			}
			r := routeOf(routes, path)
			if got := string(found.AppendTarget(nil, []byte(path))); found.Prefix != r.prefix || got != cmp.Or(r.atUpstream(path), "/") {
				t.Fatalf("%s%s: got route %q and upstream path %s, want %q and %s", text, path, found.Prefix, got, r.prefix, cmp.Or(r.atUpstream(path), "/"))
			}
			leak := unexplainedLeak(routes, r, path)
			isNamed := slices.ContainsFunc(warnings, func(w Warning) bool {
				return w.Route == found || found.Prefix == "" && strings.Contains(w.Text, "through the default route")
			})
			if leak != "" && !isNamed {
				t.Fatalf("GATEWAY_PROXY_AUTH=%s\n%s%s: %s; warnings: %v", proxyAuth, text, path, leak, warnings)
			}
			if leak != "" {
				warned++
			}
		}
	}
	if sound < 500 || warned < 500 || closed < 500 {
		t.Errorf("too little coverage: %d policies without warnings, %d bypasses with a warning and %d refused requests, want at least 500 of each", sound, warned, closed)
	}
}
