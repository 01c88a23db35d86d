package routing

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
)

// This file tests one guarantee: however a request spells its method and path, it never reaches a handler whose auth or
// allowed_ips would refuse the caller, or whose filters were skipped. The model is an API with one handler per route. It
// shares no code with the package.

// handler is one route in the model API.
type handler struct {
	name, method string
	paths        *regexp.Regexp
	shape        string // path with ? for each wildcard, ending in a slash
	rank         string // precedence; the highest value wins
	isPattern    bool
	passes       string // admitted callers, as letters; see forms
	cost         int
	filter       string // filter set on this route: a name, "none" or empty
	ips          string // allowed_ips set on this route: a key of ipForms, or empty
	lock         string // lock set on this route: a name, "{job}", "none" or empty
	lockAt       int    // position of {job} in the path, starting at 1
}

// ipForms maps each allowed_ips value to the clients it admits, identified by the last digit of their address.
var ipForms = map[string]string{
	"any": "0123", "[192.0.2.0]": "0", "[192.0.2.0/31]": "01", "[192.0.2.1, 192.0.2.0]": "01", "[192.0.2.1, 192.0.2.2]": "12",
}

func randomHandler(random *rand.Rand, depth int, method string) handler {
	h := handler{method: method}
	for range depth {
		name := pick(random, "a", "b", "?")
		h.shape += "/" + name
		h.rank += map[bool]string{false: "z", true: "y"}[name == "?"]
	}

	h.isPattern = method != "" || strings.Contains(h.shape, "?")
	isExact := h.isPattern && random.IntN(2) == 0
	h.rank += fmt.Sprint(" ", method != "", isExact)

	end, written := "(/.*)?$", h.shape
	switch {
	case isExact:
		end = "/?$"
	case h.isPattern:
		written += "/*"
	}
	h.paths = regexp.MustCompile("^" + strings.ReplaceAll(h.shape, "?", "[^/]+") + end)
	h.name = strings.TrimSpace(method + " " + strings.ReplaceAll(path.Clean("/"+written), "?", "{id}"))
	h.shape += "/"
	return h
}

// modelAPI is a simulated API and the policy that protects it.
type modelAPI struct {
	handlers   []handler // highest precedence first
	readsField bool      // whether a field in a POST's body can override the method
	policy     string
}

func randomAPI(random *rand.Rand) modelAPI {
	api := modelAPI{readsField: random.IntN(3) == 0}
	auths := slices.Sorted(maps.Keys(forms))
	for i := range 3 + random.IntN(4) {
		h := randomHandler(random, random.IntN(4), pick(random, "", "GET", "POST", "DELETE"))
		if i == 0 {
			h = randomHandler(random, 0, "")
		}
		if slices.ContainsFunc(api.handlers, func(other handler) bool { return other.name == h.name }) {
			continue
		}

		fields := pick(random, auths...)
		h.passes = strings.ReplaceAll(forms[fields], "p", "")
		if strings.Contains(h.passes, "m") && !strings.Contains(fields, "projects") {
			h.passes += "x" // a key with the permission admin, but of another project
		}
		if fields != "off" {
			h.cost = pick(random, 0, 0, 0, 5)
		}
		if !h.isPattern && !api.readsField {
			fields += ", IGNORES"
		}
		if h.filter = pick(random, "", "", "", "", "f", "g", "none"); h.filter != "" {
			fields += ", filters: " + h.filter
		}
		if random.IntN(3) == 0 {
			h.ips = pick(random, slices.Sorted(maps.Keys(ipForms))...)
			fields += ", allowed_ips: " + h.ips
		}
		api.policy += fmt.Sprintf("%s: {auth: %s, cost: %d}\n", h.name, fields, h.cost)
		api.handlers = append(api.handlers, h)
	}

	slices.SortFunc(api.handlers, func(a, b handler) int { return strings.Compare(b.rank, a.rank) })
	return api
}

// chainTo returns the handlers that h inherits from, followed by h.
func (api modelAPI) chainTo(h handler) (chain []handler) {
	for _, above := range slices.Backward(api.handlers) { // shortest path first
		if !above.isPattern && above.name != h.name && strings.HasPrefix(h.shape, above.shape) {
			chain = append(chain, above)
		}
	}
	return append(chain, h)
}

// clientsOf returns the clients whose addresses a handler admits, as in ipForms.
func (api modelAPI) clientsOf(h handler) string {
	list := "any"
	for _, link := range api.chainTo(h) {
		list = cmp.Or(link.ips, list)
	}
	return ipForms[list]
}

// clientsAt is like clientsOf, but for a real gateway route.
func clientsAt(r *Route) (clients string) {
	for _, client := range ipForms["any"] {
		if list := r.AllowedIPs.Value; list == nil || list.Contains(netip.MustParseAddr("192.0.2."+string(client))) {
			clients += string(client)
		}
	}
	return clients
}

// filtersOf returns the names of the filters that guard a handler, as one letter each.
func (api modelAPI) filtersOf(h handler) (names string) {
	for _, link := range api.chainTo(h) {
		if link.filter == "none" {
			names = ""
		} else if !strings.Contains(names, link.filter) {
			names += link.filter
		}
	}
	return names
}

// mayRun returns every handler that some router might choose, starting with the gateway's choice. The only rule that all
// routers share is that a nested handler takes precedence over the one that contains it.
func (api modelAPI) mayRun(method, read string) (all []handler) {
	method = strings.Replace(method, "HEAD", "GET", 1)
	for _, h := range api.handlers {
		isWithin := func(winner handler) bool {
			within, _ := path.Match(h.shape, winner.shape[:min(len(h.shape), len(winner.shape))])
			return within
		}
		if (h.method == "" || h.method == method) && h.paths.MatchString(read) && !slices.ContainsFunc(all, isWithin) {
			all = append(all, h)
		}
	}
	return all
}

// routerRewrites extends pathRewrites with rewrites that matter only for exact paths or wildcards.
var routerRewrites = append(slices.Clone(pathRewrites), strings.ToLower, replace(`[;?#].*`, ""), replace(` `, ""))

var dropFormat = replace(`\.json/?$`, "")

// randomRequest returns a random request. If isOrdinary is true, it has no unusual spelling or method override.
func randomRequest(random *rand.Rand) (q Request, isOrdinary bool) {
	q.Method = pick(random, "GET", "GET", "HEAD", "POST", "POST", "DELETE", "PUT", "OPTIONS")
	isOrdinary = random.IntN(4) == 0
	for range 1 + random.IntN(4) {
		name := pick(random, "a", "a", "b", "b", "c")
		slash := "/"
		if !isOrdinary && random.IntN(3) == 0 {
			name = pick(random, strings.ToUpper(name), fmt.Sprintf("%%%x", name), name+".json", name+".json", name+".", name+";x", name+"%3F",
				name+"%23", name+"%20", ".", "..", "%2e%2e", "%20", "", ";")
		}
		if !isOrdinary && q.Path != "" && random.IntN(6) == 0 {
			slash = pick(random, "%2f", "%5c", `\`, "%252f")
		}
		q.Path += slash + name
	}
	q.Path += pick(random, "", "", "/")

	switch variant := random.IntN(12); {
	case isOrdinary:
	case variant == 0:
		q.Overrides = true
	case variant == 1:
		q.Method = strings.ToLower(q.Method)
	case variant == 2:
		q.Method = "GET"
		q.IsWebSocket = true
	}
	return q, isOrdinary
}

func (api modelAPI) methodsOf(q Request) []string {
	switch method := strings.ToUpper(q.Method); {
	case q.Overrides, method == "POST" && api.readsField:
		return []string{"GET", "POST", "DELETE", "PUT"}
	case q.IsWebSocket:
		return []string{"GET", "writes"}
	default:
		return []string{q.Method, method}
	}
}

// checkedAgainst returns the handler whose route the gateway should choose.
func (api modelAPI) checkedAgainst(q Request) handler {
	if q.IsWebSocket {
		return api.mayRun("writes", q.Path)[0]
	}
	return api.mayRun(q.Method, q.Path)[0]
}

// checks is what the gateway requires of a request.
type checks struct {
	passes, clients, filters string
	cost                     int
}

func (api modelAPI) checksOf(h handler) checks {
	return checks{h.passes, api.clientsOf(h), api.filtersOf(h), h.cost}
}

// checksAt is like checksOf, but for a real gateway route.
func checksAt(r *Route) checks {
	at := checks{clients: clientsAt(r), filters: strings.Join(r.Filters.Value, ""), cost: int(r.Cost)}
	if r.Requirement == nil {
		at.passes = strings.ReplaceAll(forms[r.Auth], "p", "") + "x"
		if r.Auth == "deny" {
			at.passes = ""
		}
		return at
	}

	for caller, role := range map[rune]auth.Kind{
		'a': auth.Anon, 'u': auth.AuthUser, 'k': auth.ServiceRole, 'm': auth.ServiceRole, 'o': auth.ServiceRole, 'x': auth.ServiceRole,
	} {
		hasProject := r.Requirement.Projects == nil || strings.ContainsRune("km", caller)
		hasPermission := len(r.Requirement.Permissions) == 0 || strings.ContainsRune("mx", caller)
		if slices.Contains(r.Requirement.Roles, role) && hasProject && hasPermission {
			at.passes += string(caller)
		}
	}
	return at
}

// leak describes how a request that the gateway matched to one handler could reach a handler that needs more than the
// applied checks. It returns "" if that can't happen.
func (api modelAPI) leak(random *rand.Rand, q Request, checked handler, applied checks) string {
	return api.reach(random, q, checked, func(h handler, _ string) bool {
		needed := api.checksOf(h)
		hasStricterTerms := needed.cost > applied.cost || strings.Trim(needed.filters, applied.filters) != ""
		hasFewerClients := strings.Trim(applied.clients, needed.clients) != ""
		return strings.ContainsFunc(applied.passes, func(caller rune) bool {
			return !strings.ContainsRune(needed.passes, caller) || hasStricterTerms || hasFewerClients
		})
	})
}

// reach is like leak, but uses isStricter to check each handler that any interpretation of the request would run.
func (api modelAPI) reach(random *rand.Rand, q Request, checked handler, isStricter func(h handler, read string) bool) string {
	readings := []string{q.Path}
	for range 40 {
		if read := pick(random, routerRewrites...)(pick(random, readings...)); !slices.Contains(readings, read) {
			readings = append(readings, read)
		}
	}

	for _, method := range api.methodsOf(q) {
		for _, read := range readings {
			all := append(api.mayRun(method, read), api.mayRun(method, dropFormat(read))...)
			if i := slices.IndexFunc(all, func(h handler) bool { return isStricter(h, read) }); i >= 0 {
				return fmt.Sprintf("it was checked against %s, but when read as %s %s it runs %s", checked.name, method, read, all[i].name)
			}
		}
	}
	return ""
}

func TestPatterns_NoSpellingReachesAStricterHandler(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(81, 1))
	var unusual, literalLeaks, guarded int
	for range 400 {
		api := randomAPI(random)
		table := New(withAPI, policyOf(t, api.policy))
		for range 80 {
			q, isOrdinary := randomRequest(random)
			checked := api.checkedAgainst(q)

			leak := api.leak(random, q, checked, api.checksOf(checked))
			switch found, err := table.Match(&q); {
			case err != nil && leak != "":
				literalLeaks++
			case err != nil && isOrdinary:
				t.Fatalf("%s%+v can reach no stricter handler, but is refused: %v", api.policy, q, err)
			case err != nil:
			case found.PricedAs != nil:
				if leak := api.leak(random, q, checked, checksAt(found)); leak != "" {
					t.Fatalf("%s%+v is forwarded with the checks %+v: %s", api.policy, q, checksAt(found), leak)
				}
				guarded++
			case found.Prefix != checked.name:
				t.Fatalf("%s%+v: got route %s, want %s", api.policy, q, found.Prefix, checked.name)
			case strings.Join(found.Filters.Value, "") != api.filtersOf(checked):
				t.Fatalf("%s%+v: got filters %q, want %q", api.policy, q, found.Filters.Value, api.filtersOf(checked))
			case clientsAt(found) != api.clientsOf(checked):
				t.Fatalf("%s%+v: got admitted clients %q, want %q", api.policy, q, clientsAt(found), api.clientsOf(checked))
			case leak != "":
				t.Fatalf("%s%+v is forwarded: %s", api.policy, q, leak)
			case !isOrdinary:
				unusual++
			}
		}
	}

	if guarded < 40 {
		t.Errorf("too little coverage: %d requests got the checks of the path without its suffix, want at least 40", guarded)
	}
	if unusual < 10_000 || literalLeaks < 1000 {
		t.Errorf("too little coverage: %d unusual requests passed and %d would leak with a literal matcher, want at least 10000 and 1000", unusual, literalLeaks)
	}
}
