package admission

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/iplists"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/quota/reservations"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Admission decides which requests are admitted. Every request goes through the Enter method first. The lock endpoints
// then call Authenticate and Count. The proxy and an embedded gateway's guard call Admit instead.
type Admission struct {
	Credentials  *auth.Cache
	Policy       func() *policy.Policy // returns the current policy
	Store        store.Store
	StoreTimeout time.Duration // timeout for one store call
	Patience     *Patience     // lets renewals and releases wait out a store outage; if nil, they fail immediately
	Refusals     *telemetry.Refusals
	Leases       *telemetry.TopProjects
	QuotaUse     *telemetry.TopProjects
	Trusted      configs.Networks // proxies trusted to report the client address, for per-IP limits and IP lists

	// RateLimitStore is an optional separate store for counting API requests. If it is set, the Store field is used
	// only for locks and the lock quota.
	RateLimitStore store.Store

	// KeepsLimits and Tracker describe the store that counts API requests: RateLimitStore if set, otherwise Store.
	KeepsLimits bool                  // the store is a store.LimitKeeper, so one call can count against both caller and route limits
	Tracker     *reservations.Tracker // renews and settles reservations; nil if the store doesn't support ratelimit.Totals

	// QuotaCounter, if not nil, returns the store that counts small request quotas, or nil while that store is down.
	QuotaCounter func() ratestore.QuotaCounter

	Usage    *usage.Meter       // if nil, usage isn't recorded and daily and monthly quotas aren't enforced
	Stamps   *stamp.Signer      // issues and accepts stamps; nil if usage isn't shared
	Registry *registry.Registry // the customer registry; if nil, API keys from the registry are refused
	Traffic  *traffic.Monitor   // detects failing routes and locked-out customers; may be nil
	InUse    *inuse.Checker     // reports missing settings; may be nil

	// OnRequest, if not nil, is called for each request that passes the IP lists.
	OnRequest func(isInProcess bool)

	// OnCredential, if not nil, is called with each valid credential and the request's arrival time. It must not block.
	OnCredential func(p auth.Principal, revoked bool, at time.Time)

	// OnExpired is like OnCredential, but is called for credentials that are refused only because they have expired.
	OnExpired func(p auth.Principal, revoked bool, at time.Time)

	// OnUncountedCaller, if not nil, is called when a request bypasses a limit because there is no space for the
	// caller's counter. It must not block.
	OnUncountedCaller func()

	OldSecrets     atomic.Int64 // requests whose credential was signed with an old secret
	CallerRefusals atomic.Int64 // requests refused by a per-caller limit
	Uncounted      atomic.Int64 // API requests admitted without being counted by the store, because it was unavailable or full

	deadlines    deadlines
	limiter      quota.Limiter
	AwaitingKeys atomic.Int64 // number of renewals waiting in verifyWithRetry

	proxyWarning wait.LastTime // throttles warnIfProxy
	stampWarning wait.LastTime // throttles FinishStamp
}

// Enter runs the checks that apply to every request: its HTTP framing and request id must be valid, its address
// must not be in blocked_ips, and the gateway must not lack a setting that its store requires.
func (a *Admission) Enter(c *fasthttp.RequestCtx) error {
	if err := request.CheckFraming(c); err != nil {
		return err
	}

	r := request.RecordOf(c)
	if r.InvalidID {
		return request.Invalid("The " + protocol.HeaderRequestID + " header must be a single 36-character UUID. Send a valid one, or omit the header.")
	}

	a.findClient(c, r) // needed even with no IP lists, since a reload may add one mid-request
	if err := a.checkLists(c, r, iplists.Lists{Blocked: a.blockedIPs()}); err != nil {
		return err
	}

	if a.OnRequest != nil {
		a.OnRequest(request.InProcessOf(c) != nil)
	}
	return a.checkInUse(r)
}

// Authenticate verifies the request's credential and returns its caller. A request from this process needs none.
func (a *Admission) Authenticate(c *fasthttp.RequestCtx) (request.Caller, error) {
	if conn := request.InProcessOf(c); conn != nil {
		return a.inProcessCaller(request.RecordOf(c), conn.Project)
	}

	credential, err := Bearer(c)
	if err != nil {
		return request.Caller{}, err
	}
	return a.verifyWithRetry(c, credential)
}

// verify checks a credential and adds its owner to the request's Record. It refuses a key if the policy has revoked it
// or doesn't allow its use from the client's address. The required argument is false on routes with optional
// authentication, which treat platform tokens as anonymous.
func (a *Admission) verify(c *fasthttp.RequestCtx, credential []byte, required bool) (request.Caller, error) {
	r := request.RecordOf(c)
	r.SentCredential = credential

	principal, revoked, err := a.ownerOf(credential, request.MayWait(c))
	if principal.Kind == auth.Platform && !required { // treated as anonymous, even if the registry is unavailable
		err = nil
	}
	if err == nil {
		err = a.checkKnown(principal.Project)
	}
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok {
		if refusal.Expired != nil {
			a.recordExpired(c, r, *refusal.Expired)
		}
		return request.Caller{}, r.NotAccepted(refusal)
	}
	if err != nil {
		return request.Caller{}, err
	}

	if principal.OldSecret && !r.OldSecret { // a waiting request is verified many times but counted once
		a.OldSecrets.Add(1)
	}
	r.SetPrincipal(principal) // set before the revocation check, so that the audit log identifies revoked keys too

	current := a.Policy()
	caller := request.Caller{Principal: principal, Policy: current.Project(principal.Project)}
	if caller.Policy.Denied && a.awaitRegistration(c, &caller.Policy) {
		current = a.Policy()
		caller.Policy = current.Project(principal.Project)
	}

	revoked = revoked || caller.Policy.Revoked(principal.KeyID)
	r.Plan = caller.Policy.Plan
	r.TrafficInfo.SetCaller(&caller, revoked)
	if a.OnCredential != nil && (!revoked || !isOperator(c)) {
		a.OnCredential(principal, revoked, r.Time)
	}
	if revoked {
		return request.Caller{}, request.Unauthorized("Not accepted: this key was revoked.")
	}

	// Enter checks blocked_ips only once, but a request that is waiting for a lock calls verify repeatedly. Check the
	// list here too, so that the wait ends if the client's address is blocked.
	lists := iplists.Lists{Blocked: current.BlockedIPs(), Project: iplists.OfProject(&caller.Policy, caller.Kind)}
	if err := a.checkLists(c, r, lists); err != nil {
		return request.Caller{}, err
	}
	return caller, nil
}

// isOperator reports whether the request comes from the console. If an operator pastes a dead key there, the key list
// mustn't say that a client is still sending it.
func isOperator(c *fasthttp.RequestCtx) bool { return c.UserValue(OperatorKey{}) != nil }

// recordExpired records an expired credential for the audit log and the key list, so that operators can tell whose
// requests are failing.
func (a *Admission) recordExpired(c *fasthttp.RequestCtx, r *request.Record, p auth.Principal) {
	r.SetPrincipal(p)
	r.Plan = a.Policy().Project(p.Project).Plan
	r.TrafficInfo.IsExpectedRefusal = true
	if a.OnExpired != nil && !isOperator(c) {
		a.OnExpired(p, a.Policy().Project(p.Project).Revoked(p.KeyID), r.Time)
	}
}
