package admission

import (
	"math"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// RecheckInterval is how often an open stream is checked against the current keys and policy.
const RecheckInterval = 500 * time.Millisecond

// These grace periods limit how long a response may continue after its credential expires or its project is partially
// suspended. A WebSocket or a GET event stream has none.
const (
	PostStreamGrace = 15 * time.Minute             // an event stream for a non-GET request, such as an LLM completion
	EndlessGrace    = time.Duration(math.MaxInt64) // any other response of unknown length, such as a download
)

// StreamCheck decides whether an open WebSocket, event stream or other response of unknown length may continue. Such a
// stream can stay open forever, so the gateway ends it once the original request would be refused.
//
// A StreamCheck shares no memory with the request, because a check may still be running after the request has ended.
// It isn't safe for concurrent use.
type StreamCheck struct {
	request routing.Request
	recheck func(policy.Route) (reason string, mayFinish bool)
	passed  []string   // the filters that its request has passed
	lock    string     // the lock that its request's fence named, if any
	Rules   RouteRules // how a guard changes the route; zero for the proxy

	grace     time.Duration // how long the stream may continue after credential expiry or partial suspension
	graceFrom time.Time     // start of the grace period; zero while the caller has full access

	table *routing.Table // the routes at the time of the last check
	route *routing.Route // the request's route at that time; nil if it had none
}

// NewStreamCheck returns the check for an admitted request that has passed the given filters.
func (a *Admission) NewStreamCheck(c *fasthttp.RequestCtx, r *request.Record, passed []string, grace time.Duration) *StreamCheck {
	// Capture all routing attributes, because a later policy may use patterns even if this one doesn't.
	request := describe.Request(&c.Request.Header, describe.Has{Fence: r.Has.Fence, Upgrade: r.Has.Upgrade})
	request.Method = r.Method // doesn't alias the request buffer
	request.Path = strings.Clone(request.Path)
	request.PreflightFor = "" // recheck it as a plain request: access granted only to a preflight doesn't cover a body

	return &StreamCheck{request: request, recheck: a.RecheckResponse(r), passed: passed, lock: r.LockKey, grace: grace}
}

// Refusal returns the reason the stream must end, or "" if it may continue. It may block while an issuer's keys are fetched.
func (s *StreamCheck) Refusal(current *routing.Table, now time.Time) string {
	if s.table != current { // the policy has changed, or this is the first check
		s.table = current
		s.route, _ = current.Match(&s.request)
	}
	if s.route == nil {
		return "path no longer forwarded"
	}

	route := s.Rules.Of(s.route)
	if !s.Rules.IsGuardOnly && len(s.route.FiltersBeyond(s.passed)) > 0 {
		return "route has a new filter"
	}
	if lock := route.Lock.Value; lock != "" && routekey.FillFromPath(lock, route.Prefix, s.request.Path) != s.lock {
		return "route has a new lock"
	}

	reason, mayFinish := s.recheck(route)
	if !mayFinish {
		s.graceFrom = time.Time{}
		return reason
	}

	if s.graceFrom.IsZero() {
		s.graceFrom = now
	}
	if now.Sub(s.graceFrom) < s.grace {
		return ""
	}
	return reason
}
