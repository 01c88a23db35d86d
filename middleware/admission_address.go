package middleware

import (
	"net/netip"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/edge/ipcounts"
)

// This file has the step of a quotaCheck that counts a request against ip_requests_per_minute, at this gateway alone.

// addressLimit is the limit for a request's IP address. The zero value means that there is none.
type addressLimit struct {
	route       string // the route that sets it
	perMinute   int64
	isPreflight bool
}

// countPreflight counts a preflight that is forwarded. Preflights have their own count, which is twice as high: a page can
// read the 429 of its request, but not that of the preflight.
func (a *Admission) countPreflight(c *fasthttp.RequestCtx, r *Record, limit addressLimit) error {
	r.addressLimit = addressLimit{route: limit.route, perMinute: 2 * limit.perMinute, isPreflight: true}
	check := quotaCheck{admission: a, request: c, record: r, caller: &r.Caller}
	return check.finish(check.countAddress())
}

// countAddress refuses the request if its address has used up its minute.
func (k *quotaCheck) countAddress() error {
	limit := k.record.addressLimit.perMinute
	if limit == 0 {
		return nil
	}

	address := clientconn.Address(k.request, k.admission.Trusted)
	count, isAdmitted := k.admission.addresses.Take(k.addressKey(address), limit)
	minute := windowUntil(time.Unix(count.End, 0), time.Minute, k.record.Time)
	k.counted = quota{limit: addressMinute, used: count.Used, allowed: limit, need: 1, window: minute}
	if !isAdmitted {
		k.warnIfProxy(address)
		return &refusal{by: k.counted}
	}

	k.addressCount = count
	return nil
}

// returnAddress takes the request out of its address's count, because it isn't forwarded after all.
func (k *quotaCheck) returnAddress() {
	if k.addressCount.Used == 0 {
		return
	}

	k.admission.addresses.Return(k.addressKey(clientconn.Address(k.request, k.admission.Trusted)), k.addressCount)
	if k.counted.limit == addressMinute {
		k.counted.used--
	}
}

func (k *quotaCheck) addressKey(address netip.Addr) ipcounts.Key {
	limit := &k.record.addressLimit
	return ipcounts.Key{Address: clientconn.Client(address), Route: limit.route, IsPreflight: limit.isPreflight}
}

// warnIfProxy warns, once an hour, if a refused address seems to be that of a load balancer.
func (k *quotaCheck) warnIfProxy(address netip.Addr) {
	a, r := k.admission, k.record
	isInternal := clientconn.IsInternal(address) || a.Trusted.Contains(address)
	namesClient := len(a.Trusted) == 0 && len(k.request.Request.Header.Peek(fasthttp.HeaderXForwardedFor)) > 0
	if !isInternal && !namesClient {
		return
	}

	if a.proxyWarning.isDue(r.Time) {
		r.log.Warn("ip_requests_per_minute has refused an address that may belong to a proxy; if so, all its visitors share one limit: "+
			clientconn.DeclareBalancer,
			"address", address.String(), "route", r.addressLimit.route, "request_id", r.RequestID)
	}
}
