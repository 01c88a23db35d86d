package traffic

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/health"
)

const (
	minRequests = 20 // least number of requests in a minute for a route to count as failing
	namedRoutes = 3  // number of failing routes that the problem names
)

// Outcome says how a forwarded request has ended.
type Outcome int

// The outcomes. All but Responded are failures.
const (
	Responded   Outcome = iota // the API has sent a status below 500
	ServerError                // the API has sent a 5xx
	Broken                     // the API couldn't be reached, or sent no valid response
	TimedOut                   // the gateway has stopped waiting
	ClientLeft                 // the client has stopped waiting
	outcomes
)

// failures has the words for each failure, and its status in the audit history.
var failures = [outcomes]struct{ cause, status string }{
	ServerError: {"the API responded with 5xx", "5xx"},
	Broken:      {"the API couldn't be reached or sent no valid response", "502"},
	TimedOut:    {"the API didn't respond in time", "504"},
	ClientLeft:  {"the client left before the API responded", "400"},
}

// Forwarded notes the outcome of a request. prefix is that of its route in the policy, or "" for all other paths.
func (w *Watch) Forwarded(prefix string, outcome Outcome) {
	if w != nil {
		w.routes.find(prefix).current[outcome].Add(1)
	}
}

// routes has the routes with requests in the last minute. The policy limits their number.
type routes struct {
	byPrefix atomic.Pointer[map[string]*route] // never changed, only replaced, so that requests need no lock
	changing sync.Mutex                        // held while byPrefix is replaced
	oldest   int                               // index in route.past that the next check overwrites
}

type route struct {
	current [outcomes]atomic.Int64 // requests since the last check
	past    [window][outcomes]int64
}

func (rs *routes) init() { rs.byPrefix.Store(&map[string]*route{}) }

func (rs *routes) find(prefix string) *route {
	if r := (*rs.byPrefix.Load())[prefix]; r != nil {
		return r
	}

	var r *route
	rs.change(func(all map[string]*route) {
		r = cmp.Or(all[prefix], &route{})
		all[prefix] = r
	})
	return r
}

func (rs *routes) change(edit func(map[string]*route)) {
	rs.changing.Lock()
	defer rs.changing.Unlock()

	all := maps.Clone(*rs.byPrefix.Load())
	edit(all)
	rs.byPrefix.Store(&all)
}

// check ends an interval, and returns a problem if routes are failing.
func (rs *routes) check() []health.Problem {
	var failing []minute
	var idle []string
	for prefix, r := range *rs.byPrefix.Load() {
		switch m := r.advance(prefix, rs.oldest); {
		case m.total == 0:
			idle = append(idle, prefix)
		case m.total >= minRequests && 2*m.failed() > m.total:
			failing = append(failing, m)
		}
	}
	rs.oldest = (rs.oldest + 1) % window

	// A request that ends at this very moment may go uncounted, which is harmless.
	if len(idle) > 0 {
		rs.change(func(all map[string]*route) {
			for _, prefix := range idle {
				delete(all, prefix)
			}
		})
	}

	if len(failing) == 0 {
		return nil
	}
	return []health.Problem{describeFailing(failing)}
}

// advance replaces the oldest interval with the current one, and returns the sums.
func (r *route) advance(prefix string, oldest int) minute {
	m := minute{prefix: prefix}
	for outcome := range outcomes {
		r.past[oldest][outcome] = r.current[outcome].Swap(0)
		for i := range r.past {
			m.counts[outcome] += r.past[i][outcome]
		}
		m.total += m.counts[outcome]
	}
	return m
}

// minute has a route's requests of the last minute.
type minute struct {
	prefix string
	counts [outcomes]int64
	total  int64
}

func (m minute) failed() int64 { return m.total - m.counts[Responded] }

// mainFailure returns the most frequent kind of failure.
func (m minute) mainFailure() Outcome {
	most := ServerError
	for outcome := ServerError; outcome < outcomes; outcome++ {
		if m.counts[outcome] > m.counts[most] {
			most = outcome
		}
	}
	return most
}

func (m minute) String() string {
	route := "requests to " + m.prefix
	if m.prefix == "" {
		route = "requests to GATEWAY_UPSTREAM"
	}
	return fmt.Sprintf("%d of %d %s failed in the last minute, mostly because %s", m.failed(), m.total, route, failures[m.mainFailure()].cause)
}

// describeFailing names the routes with the most failures, and links to the requests of the first.
func describeFailing(failing []minute) health.Problem {
	slices.SortFunc(failing, func(a, b minute) int {
		return cmp.Or(cmp.Compare(b.failed(), a.failed()), cmp.Compare(a.prefix, b.prefix))
	})

	var parts []string
	for _, m := range failing[:min(len(failing), namedRoutes)] {
		parts = append(parts, m.String())
	}
	if len(failing) > namedRoutes {
		parts = append(parts, fmt.Sprintf("%d routes fail in all", len(failing)))
	}

	worst := failing[0]
	search := url.Values{"status": {failures[worst.mainFailure()].status}, "path": {cmp.Or(worst.prefix, "/")}}
	return health.Problem{Title: health.RouteFailing, Details: strings.Join(parts, "; "), Link: auditLink(search)}
}

// auditLink returns the path of the console's search for recent requests.
func auditLink(search url.Values) string {
	search.Set("since", "15m")
	return "/requests?" + search.Encode()
}
