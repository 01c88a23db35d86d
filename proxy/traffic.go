package proxy

import (
	"errors"
	"net/http"

	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/middleware"
)

// watchOf returns nil for an admission that isn't part of a gateway.
func watchOf(admission *middleware.Admission) *traffic.Watch {
	if admission == nil {
		return nil
	}
	w, _ := admission.Traffic.(*traffic.Watch)
	return w
}

// noteForRoute counts the exchange for its route, so that the gateway notices if most of them fail. err is what the
// client gets instead of a response. The exchange isn't counted if the API had no part in that error.
func (x *exchange) noteForRoute(err error) {
	problem, isProblem := errors.AsType[*middleware.Problem](err)
	leftDuringUpload := x.upload != nil && !x.sent.Load()

	var outcome traffic.Outcome
	switch {
	case err == nil && x.response.status < http.StatusInternalServerError:
		outcome = traffic.Responded
	case err == nil:
		outcome = traffic.ServerError
	case errors.Is(err, errClientLeft) && !leftDuringUpload:
		outcome = traffic.ClientLeft
	case isProblem && problem.Code == middleware.CodeUpstream:
		outcome = traffic.Broken
	case isProblem && problem.Code == middleware.CodeUpstreamTimeout:
		outcome = traffic.TimedOut
	default:
		return
	}
	x.proxy.traffic.Forwarded(x.route.Prefix, outcome)
}
