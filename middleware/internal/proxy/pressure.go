package proxy

import (
	"cmp"
	"log/slog"
	"net"
	"net/netip"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file keeps forwarded requests from using up the connections needed for lock requests and other traffic. The
// shares package implements the rules.

// enter counts a request against the connection limits. The verdict says whether it may occupy its client connection
// for as long as the upstream takes.
func (p *Proxy) enter(c *fasthttp.RequestCtx, r *request.Record, route *route) (shares.Entry, shares.Verdict) {
	if k := kindOf(c, r); k == kindWebSocket || k == kindEventStream {
		hops := clientconn.Hops(nil, c, p.settings.TrustedProxies)
		return p.tally.Enter(route.share(), true, pressureOnSubscription(c.Conn(), hops))
	}
	return p.tally.Enter(route.share(), false, clientconn.PressureOn(c.Conn()))
}

// pressureOnSubscription returns the listener load used to decide whether to admit a subscription (a WebSocket or event
// stream). Behind a trusted proxy, the result includes the real client address so that one client can't take all the
// subscriptions.
//
// The per-client limit on upstream slots isn't enough for this. There can be more slots than connections, and a
// subscription occupies a connection even while it waits for a slot.
func pressureOnSubscription(conn net.Conn, hops []netip.Addr) shares.Pressure {
	pressure := clientconn.PressureOn(conn)
	if !pressure.Client.IsValid() && len(hops) > 1 {
		pressure.Subscriber = clientconn.Client(hops[0])
	}
	return pressure
}

// adoptEntry transfers ownership of entry to the exchange, which holds it until the exchange ends.
//
// If the request isn't currently counted against the connection limits, adoptEntry creates a new entry. This happens in
// two cases:
//   - The request is resuming after 100 Continue. It wasn't counted while fasthttp waited for its body.
//   - The route had no upstream until a policy reload during FindCredential gave it one.
func (x *exchange) adoptEntry(entry *shares.Entry) error {
	if entry.IsCounted() {
		x.entry = *entry
		*entry = shares.Entry{}
		return nil
	}

	var verdict shares.Verdict
	x.entry, verdict = x.proxy.enter(x.client, x.record, x.route)
	return x.rejectionError(verdict)
}

// rejectionError returns an error if verdict rejects the exchange.
func (x *exchange) rejectionError(verdict shares.Verdict) error {
	if verdict.Action != shares.Reject {
		return nil
	}
	return x.proxy.noSpaceError(x.clientConn, x.kind, x.route, verdict)
}

// share describes the route's upstream for use with shares.Tally.
func (r *route) share() shares.Upstream {
	return shares.Upstream{Group: &r.service.requests, AllGroups: r.routeSet.groups}
}

// refuseEarly refuses a request that exceeds a connection limit. It runs before the request can block on hooks, the
// store or the audit log. It still identifies the caller so that "gateway status" and the audit log show which
// customers are affected. That step is skipped if it would require a hook.
func (p *Proxy) refuseEarly(c *fasthttp.RequestCtx, r *request.Record, route *route, verdict shares.Verdict) error {
	r.Route = route.Prefix
	if err := p.admission.PermitIP(c, r, &route.Effective); err != nil {
		return err
	}

	if !hooks.Of(c).FindsCredentials() && route.actionOn(c, r) == preflight.Check {
		if err := p.admission.Identify(c, r, route.Effective); err != nil {
			return err
		}
	}
	return p.noSpaceError(c.Conn(), kindOf(c, r), route, verdict)
}

// noSpaceError returns the 504 error for a request that wasn't sent because of a connection limit. It also logs a
// warning and counts the request in the slot failure metric.
func (p *Proxy) noSpaceError(client net.Conn, k kind, route *route, verdict shares.Verdict) error {
	p.withoutSlot[k].Add(1)
	p.warnAboutSpace(client, route, verdict)

	if verdict.Reason == shares.TooManySubscriptions || verdict.Reason == shares.KeptForClients {
		return errNoSpaceForStream
	}
	return errNoSpace
}

// warnAboutSpace records a connection limit rejection for "gateway status". Rejections come in floods, so it logs at
// most one warning per minute per limit.
func (p *Proxy) warnAboutSpace(client net.Conn, route *route, verdict shares.Verdict) {
	if !p.spaceShortages[verdict.Limit].note() {
		return
	}

	details := []any{"reason", string(verdict.Reason), "route", route.Prefix, "connections", clientconn.PublicLimit()}
	if verdict.Limit == shares.Address {
		details = append(details, "client", clientconn.PressureOn(client).Client.String())
	}
	cmp.Or(p.Logger, slog.Default()).Warn("refusing to forward requests: "+describeLimit(verdict.Limit), details...)
}

// describeLimit explains which connection limit was reached and what to do about it.
func describeLimit(limit shares.Limit) string {
	const check = "check whether an API is hanging; if not, "
	raise := clientconn.PublicAdvice()

	return [shares.Limits]string{
		shares.Listener:    "the gateway was running out of client connections; " + check + raise,
		shares.Descriptors: "the gateway was running out of upstream connections; " + check + clientconn.UpstreamAdvice(),
		shares.Address: "one client address was running out of its share of connections; " + check +
			"follow docs/load-balancers.md#clients-addresses if that address is your load balancer, or " + raise,
	}[limit]
}
