package routing

import (
	"net/http"
	"slices"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// Request holds the attributes that determine a request's route. If the policy has no patterns, only Path and
// Destinations matter. Use the describe package to build one.
type Request struct {
	Method string // the method as the client sent it
	Path   string

	Overrides    bool   // true if a header or query parameter may override the method
	IsWebSocket  bool   // true for a WebSocket upgrade request
	PreflightFor string // Access-Control-Request-Method of a forwardable preflight; otherwise empty

	Destinations string // the value of each Destination header of a MOVE or COPY, followed by a newline
}

// otherMethods represents all methods that a pattern can't specify. They match only routes without a method.
const otherMethods = ""

var allMethods = append(slices.Clone(routekey.Methods), otherMethods)

// routedMethod maps a request method to an element of allMethods.
func routedMethod(sent string) string {
	switch {
	case sent == http.MethodHead:
		return http.MethodGet
	case slices.Contains(routekey.Methods, sent):
		return sent
	}
	return otherMethods
}

// mayBeAnyMethod reports whether r's upstream might handle the request as if it had a different method.
func (q *Request) mayBeAnyMethod(r *Route) bool {
	isUnknown := routedMethod(q.Method) == otherMethods && q.Method != http.MethodOptions // some servers treat "post" as POST, for example
	mayHaveField := q.Method == http.MethodPost && !r.APIIgnoresMethodField               // the unread body may contain _method
	return q.Overrides || isUnknown || mayHaveField
}

// StricterRouteError is returned for a request that the API might interpret as belonging to a stricter route.
type StricterRouteError struct {
	Taken    *Route // the route that the request matches literally
	Stricter *Route
	ByMethod bool // true if the stricter route applies only when the API treats the request as a different method

	ByUpgrade bool // true if the stricter route matches the method and path but doesn't apply to WebSocket upgrades
}

func (e *StricterRouteError) Error() string {
	ofTaken, ofStricter := contrast(e.Taken, e.Stricter)
	return "it belongs to " + e.Taken.Name() + ", which " + ofTaken + ", but the API might take it for a request of " +
		e.Stricter.Name() + ", which " + ofStricter
}

// choose returns the route for a request, given the plain route that covers its path and the rest of the path. The
// result is either that route or one of its patterns. bare is the route of the path without its suffix if that route is
// stricter, and nil otherwise.
func (t *Table) choose(base *Route, rest parsedPath, q *Request) (r, bare *Route, err error) {
	var buffers candidateBuffers
	found, ok := t.candidatesOf(base, q.Path, rest, &buffers)
	if !ok {
		return nil, nil, ErrAmbiguous
	}
	if len(found.matches) == 1 && len(found.stems) == 0 { // no other route can match
		return base, nil, nil
	}

	method := routedMethod(q.Method)
	if asked := routedMethod(q.PreflightFor); q.PreflightFor != "" && found.route(asked).ForwardsPreflights() {
		method = asked
	}

	r = found.route(q.routedAs(method))
	if found.mayNameOtherLock(r) {
		return nil, nil, ErrAmbiguous
	}
	if err := t.checkMethods(q, r, method, func(method string) *Route { return found.stricter(r, method, q) }); err != nil {
		return nil, nil, err
	}

	r = t.limitBody(&found, r, q)
	if len(found.stems) == 0 {
		return r, nil, nil
	}

	bare, err = t.chooseBare(&found, r, method, q)
	return r, bare, err
}

// routedAs returns the method whose routes handle the request. A WebSocket's handshake is a GET, but the connection can
// also write, so GET routes don't apply to it.
func (q *Request) routedAs(method string) string {
	if q.IsWebSocket {
		return otherMethods
	}
	return method
}

// evades reports whether checking the request against r would let it evade any check of the other route.
func (q *Request) evades(r, other *Route) bool {
	if q.PreflightFor != "" {
		return r.access.isWeakerThan(other.access)
	}
	return r.access.admitsMore(other.access)
}

// checkMethods returns a [StricterRouteError] if findStricter returns a route for the request's method, or for another
// method that r's upstream might take it for.
func (t *Table) checkMethods(q *Request, r *Route, method string, findStricter func(method string) *Route) error {
	if stricter := findStricter(method); stricter != nil {
		byUpgrade := q.IsWebSocket && stricter.HasMethod() && stricter.key.Matches(q.Path)
		return &StricterRouteError{Taken: r, Stricter: stricter, ByUpgrade: byUpgrade}
	}

	var others []string
	switch {
	case q.mayBeAnyMethod(r):
		others = t.methods
	case q.IsWebSocket:
		others = []string{otherMethods}
	}
	for _, other := range others {
		if other == method {
			continue
		}
		if stricter := findStricter(other); stricter != nil {
			return &StricterRouteError{Taken: r, Stricter: stricter, ByMethod: true}
		}
	}
	return nil
}
