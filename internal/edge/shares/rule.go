package shares

// Limit is one of the limits on connections that apply to a forwarded request.
type Limit int

// If several limits are reached, a verdict names the first. Declaring a load balancer helps only with the last one.
const (
	Listener    Limit = iota // the places of the public listener
	Descriptors              // the connections to all upstreams; a queued request needs none
	Address                  // one client address's share of the listener

	Limits = iota // number of limits
)

// Action is what a request does next.
type Action int

// The actions.
const (
	Run Action = iota
	Wait
	Reject
)

// Reason says why a request is rejected.
type Reason string

// The reasons, as the log shows them.
const (
	Full                 Reason = "forwarded requests use all the connections that they may"
	TooManySubscriptions Reason = "WebSockets and subscriptions use all the connections that they may"
	KeptForUpstreams     Reason = "the remaining connections are kept for each upstream's minimum"
	QueueFull            Reason = "too few connections are left to queue a request"
)

// Verdict is the decision about a request. Only a rejection has a limit and a reason.
type Verdict struct {
	Action Action
	Limit  Limit
	Reason Reason
}

// step is a point at which a request needs a verdict.
type step int

const (
	arriving    step = iota // it wants to keep its place in the listener
	queuing                 // its upstream has no free slot
	sending                 // it has its slots, and wants a connection to the upstream
	subscribing             // its response has turned out to be a subscription
)

// request is what the rule knows about a forwarded request.
type request struct {
	step           step
	isSubscription bool // true for a WebSocket too, but not for a streamed answer
	upstreams      int  // number of upstreams that the gateway has
}

// counts is the state of one limit. The request that asks is included.
type counts struct {
	Space
	own int // all subscriptions if the request is one; otherwise its upstream's requests, without subscriptions
}

// decide is the rule that divides the connections. For each limit, it promises, in this order:
//
//  1. Forwarded requests, running or queued, never take the part that is kept for locks.
//  2. Subscriptions take at most three quarters of what forwarded requests may use, because they can stay for days.
//  3. Each upstream has a minimum of requests that may run or queue: an equal part of the last eighth of what forwarded
//     requests may use. With several upstreams, nothing else is forwarded in that eighth, so any number of them can hang.
//
// Beyond its upstream's minimum, a request may queue only in the first three quarters of the listener.
func decide(r request, all *[Limits]counts) Verdict {
	for limit := range Limit(Limits) {
		if reason := r.obstacle(limit, all[limit]); reason != "" {
			return Verdict{Reject, limit, reason}
		}
	}

	if r.step == queuing {
		return Verdict{Action: Wait}
	}
	return Verdict{Action: Run}
}

// obstacle returns why one limit rejects the request, or "".
func (r request) obstacle(limit Limit, c counts) Reason {
	if c.Size == 0 {
		return ""
	}

	usable := c.Size // the descriptors that locks need aren't included
	if limit != Descriptors {
		usable = c.unreserved()
	}
	lastEighth := usable / 8
	isGuaranteed := !r.isSubscription && c.own <= max(1, lastEighth/r.upstreams)

	switch takes := r.takesFrom(limit); {
	case takes && c.Used > usable:
		return Full
	case r.isSubscription && c.own > usable/4*3:
		return TooManySubscriptions
	case isGuaranteed:
		return ""
	case takes && r.upstreams > 1 && c.Used > usable-lastEighth:
		return KeptForUpstreams
	case r.step == queuing && limit != Descriptors && c.isCrowded():
		return QueueFull
	}
	return ""
}

// takesFrom reports whether the request asks for one of a limit's connections at this step. A late subscription asks again for
// those that it has, because it may have got them from its upstream's minimum.
func (r request) takesFrom(limit Limit) bool {
	if limit == Descriptors {
		return r.step == sending || r.step == subscribing
	}
	return r.step == arriving || r.step == subscribing
}
