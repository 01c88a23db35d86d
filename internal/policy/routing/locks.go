package routing

import (
	"fmt"
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// lockByPosition returns the route's lock with segment numbers in place of wildcard names, as in job:{1}. Names can't
// be compared: /a/{id}/b and /a/b/{id} take {id} from different segments, while /a/{id} and /a/{job} share one.
func (r *Route) lockByPosition() string {
	return routekey.Fill(r.Lock.Value, r.Prefix, func(segment int) string { return fmt.Sprintf("{%d}", segment) })
}

// mayNameOtherLock reports whether r takes its lock's name from the path, and the upstream might parse different
// wildcard values. For example, /jobs/7/../8 would let the holder of job:7 change job 8 without leaving /jobs/{id}/*.
func (c *candidates) mayNameOtherLock(r *Route) bool {
	return strings.Contains(r.Lock.Value, "{") && !c.alwaysMatches(&r.key)
}

// unlockedSubpaths returns a mistake if r locks a path for every method, but the policy doesn't say whether the paths
// below it need a lock. Otherwise it returns the zero value.
func (t *Table) unlockedSubpaths(r *Route) mistake {
	if r.Lock.Value == "" || r.HasMethod() || !r.key.IsExact || !r.Forwards() {
		return mistake{}
	}

	below := t.candidatesAt(r, r.exampleBelow()).route(otherMethods)
	if below.Lock.From != "" || !below.Forwards() {
		return mistake{}
	}
	text := fmt.Sprintf("its lock doesn't cover the paths below it; write %s, or add that route with lock: none if that is intended", r.withAllBelow())
	return mistake{route: r, text: text}
}
