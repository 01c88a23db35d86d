package request

import (
	"context"
	"encoding/binary"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"
	"go.opentelemetry.io/otel/trace"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// Record collects what the gateway learns about one request, for the audit log, metrics, tracing and the service log.
// Later steps may overwrite fields. For example, LockKey is first the raw path segment, then the decoded key, and
// finally the slot's key if a slot was granted.
//
// A Record exposes only a fingerprint of the lock token. However, a client may have put a credential in LockKey, Holder,
// Requester or Method, so the audit log masks credentials in those fields.
type Record struct {
	// Event holds the values to log. Set each as soon as it's known; see MainEvent for those that are derived.
	//   - LockKey keeps an invalid key as it was sent, but truncated.
	//   - Requester is the holder name sent with the request, or the default assigned to it.
	//   - Method is the HTTP method as the client sent it.
	audit.Event

	Duration    time.Duration
	Has         Headers
	Continued   bool            // true if the request was admitted with 100 Continue and is handled again with its body
	Context     context.Context // carries the request's span; never canceled
	Sent        time.Time       // time at which the last command was sent to the store
	FencedUntil time.Time       // expiry of the lease in the request's fence; zero without a fence
	FencedAt    time.Time       // time at which the store last confirmed the request's fence
	Caller      Caller          // identity sent to the upstream; zero if anonymous

	// Telemetry and status.
	Span        trace.Span          // the request's span; nil without tracing
	Metrics     *telemetry.Requests // metrics to count the request in; nil once it has been counted
	Log         *slog.Logger
	TrafficInfo TrafficInfo // input for the gateway's status

	// The gateway or app that serves the request.
	admitter     Admitter        // nil outside a gateway
	IsGuarded    bool            // true if the request is for an embedding app's own handlers
	Guards       []*policy.Route // the auth of each guard that the request has reached in that app
	HostStopping <-chan struct{} // closed when the embedding app shuts down; nil if the gateway isn't embedded

	// Auditing.
	Audit       *Audit // nil if the request isn't audited
	StrictAudit *Audit // the Observer's Audit; nil without GATEWAY_AUDIT_STRICT
	firstLine   firstLine
	Stream      streamState
	ExternalIDs externalIDs // ids that other systems assigned to the request
	userAgent   []byte      // aliases the request; may contain secrets, so log it only through agentOf

	// Malformed requests.
	FramingErr  error // why another server could parse the request differently; see Inspect
	InvalidID   bool  // the client sent an invalid request id
	IsUnmatched bool  // true if the path is below /locks but matches no endpoint

	// The client's address; set by Admission.Enter.
	IP            netip.Addr
	UnverifiedIPs []netip.Addr // addresses that must also pass the IP lists; see clientconn.Unverified

	// The caller and its credential.
	unverified *auth.Refusal // why the credential can't be verified yet
	Permitted  bool          // true if the caller is authorized for this lock or registry request
	KeyOnly    KeyOnlyUse    // how the route's key_only affected the credential lookup
	Credential []byte        // the caller's credential, kept for rechecks; points into the request buffer

	// SentCredential is the credential that the client sent, whether or not it was accepted. It's nil until the gateway
	// checks the credential. The audit log uses it to mask copies of the credential in request ids. The slice points
	// into the request buffer.
	SentCredential []byte

	// Quotas and usage.
	Terms      quota.Terms   // cost and limits from the request's route
	FenceCheck *Fence        // the fence being checked; nil if the request has none
	Account    quota.Account // account that usage is charged to; set once the request is admitted or authorized for locks
	Stamp      stamp.Stamp   // what the proxy has counted; in an app, what a gateway in front of it has

	// Forwarding.
	queueTime    time.Duration // time a forwarded request waited for an upstream slot
	UpstreamTime time.Duration // time spent in the upstream or a guarded handler; 0 if neither was called

	// Locks and jobs.
	Waited     time.Duration // time spent waiting for the lock, including pacing delays
	WasBlocked bool          // true if an acquire that asked to wait was delayed, by the lock or by pacing
	FreePoll   bool          // true if the request resumes a long wait and so isn't counted
	LeaseEnd   time.Time     // expiry of the granted lease, on the gateway's clock; zero if no lease was granted
	Job        JobRequest
}

// MainEvent returns the audit event of a finished request.
func (r *Record) MainEvent() audit.Event {
	e := r.Event
	e.DurationMS = milliseconds(max(1, r.Duration))
	if e.Requester == e.Holder {
		e.Requester = ""
	}
	r.addIDs(&e)

	// Only some kinds of line have these fields. The functions that write those lines restore them.
	e.Method = ""
	e.Route = ""
	e.Upstream = ""
	e.Plan = ""
	return e
}

// addCommonFields fills in the fields that a first line or an end event shares with the request's main event, so that a
// search finds them together.
func (r *Record) addCommonFields(e *audit.Event) {
	e.RequestID = r.RequestID
	e.Client = r.Client
	e.Gateway = r.Gateway
	r.addIDs(e)

	e.ProjectID = r.ProjectID
	e.KeyID = r.KeyID
	e.CredentialKind = r.CredentialKind
	e.UserID = r.UserID
	e.Issuer = r.Issuer
}

var recordPool = sync.Pool{New: func() any { return new(Record) }}

type recordKey struct{}

// NewRecord returns an empty record for a request. fasthttp closes it when the request is over.
func NewRecord(c *fasthttp.RequestCtx) *Record {
	r := recordPool.Get().(*Record) //nolint:errcheck,forcetypeassert // the pool has nothing else
	SetRecord(c, r)
	return r
}

// SetRecord makes r the record of a request.
func SetRecord(c *fasthttp.RequestCtx, r *Record) { c.SetUserValue(recordKey{}, r) }

// RecordOf returns the record of a request that came through the Observer.
func RecordOf(c *fasthttp.RequestCtx) *Record {
	r, _ := c.UserValue(recordKey{}).(*Record)
	return r
}

// SetRequestID uses the client's request id if it's valid and generates one otherwise. An invalid id is never echoed.
// An id that repeats the request's lock token is replaced too, because ids are logged.
func (r *Record) SetRequestID(h *fasthttp.RequestHeader) {
	var values [][]byte
	if r.Has.RequestID {
		values = h.PeekAll(protocol.HeaderRequestID)
	}
	if len(values) != 1 || !protocol.IsUUID(values[0]) {
		r.RequestID = newRequestID()
		r.InvalidID = len(values) > 0
		return
	}

	r.RequestID = string(values[0])
	if isLockToken(h, r.RequestID) {
		r.RequestID = newRequestID()
	}
}

// newRequestID returns a random UUID. Request ids aren't secret, so a fast non-cryptographic generator is fine.
func newRequestID() string {
	var id uuid.UUID
	binary.NativeEndian.PutUint64(id[:8], rand.Uint64()) //nolint:gosec // not a secret
	binary.NativeEndian.PutUint64(id[8:], rand.Uint64()) //nolint:gosec // not a secret
	id[6] = id[6]&0x0f | 0x40                            // version 4
	id[8] = id[8]&0x3f | 0x80                            // RFC 9562 variant
	return id.String()
}

// SetLock records the operation and the lock key as the client sent it.
func (r *Record) SetLock(operation, rawKey string) {
	r.Operation = operation

	// The client may have sent a credential as the lock key. Mask it here only if it isn't a valid lock key. The audit
	// log masks valid lock keys later, in a way that still lets readers tell different locks apart.
	if masked := mask.Tokens(rawKey); masked != rawKey && protocol.CheckKey(rawKey) != nil {
		rawKey = masked
	}
	r.LockKey = strings.Clone(rawKey[:min(len(rawKey), protocol.MaxKey)])
}

// SetPrincipal records the owner of the request's credential.
func (r *Record) SetPrincipal(p auth.Principal) {
	r.CredentialKind = string(p.Kind)
	r.KeyID = p.KeyID
	r.OldSecret = p.OldSecret
	r.UserID = p.UserID
	r.Issuer = p.Issuer
	if p.Project != uuid.Nil {
		r.ProjectID = p.Project.String()
	}
}

// hasAnonKey reports whether the request's credential is an anon key, even a refused one.
func (r *Record) hasAnonKey() bool { return r.CredentialKind == string(auth.Anon) }

// SetCommand records the parsed lock command.
func (r *Record) SetCommand(c lockcore.Command) {
	if c.Key != "" {
		r.LockKey = c.Key
	}
	if c.Owner != uuid.Nil {
		r.Owner = protocol.Fingerprint(c.Owner)
	}
	r.Requester = c.Holder
	r.TTLSeconds = int64(c.TTL / time.Second)
}

// SetDecision records the lease from a store decision. It's called several times for a waiting request.
func (r *Record) SetDecision(d store.Decision) {
	r.FreePoll = r.FreePoll || d.Turn.Free

	// Record a request for a multi-slot lock under the key of the slot it was granted.
	if d.Turn.Slot > 0 {
		if d.Lease.Verdict == lockcore.LockHeld || d.Lease.Verdict == lockcore.LimitReached {
			return // the request got no slot, so there is no particular lease to record
		}
		r.LockKey = slots.Key(r.LockKey, d.Turn.Slot)
	}

	// For a release, record the lease that was released.
	lease := d.Lease
	if d.Ended.Held() {
		lease = d.Ended
	}
	if lease.Held() {
		r.FencingToken = lease.FencingToken
		r.ExpiresAt = audit.Timestamp(protocol.Timestamp(lease.ExpiresAt))
		r.Holder = lease.Holder
		r.AcquiredAt = audit.Timestamp(protocol.Timestamp(lease.AcquiredAt))
		r.TakenOver = lease.Verdict == lockcore.TakenOver && !mark.Is(r.LockKey) // ".done" leases are meant to expire, so they don't count
	}
}

// ClearLease removes the lease that an earlier fence check recorded.
func (r *Record) ClearLease() {
	r.FencingToken = 0
	r.ExpiresAt = ""
	r.Holder = ""
	r.AcquiredAt = ""
}

// IsHostStopping reports whether the app that embeds the gateway is shutting down.
func (r *Record) IsHostStopping() bool { return IsClosed(r.HostStopping) }

// IsClosed reports whether done is closed. A nil channel never is.
func IsClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// Close implements io.Closer. It reports the request and returns the Record to the pool. fasthttp calls it after
// sending the response, so metrics and tracing don't delay the client.
func (r *Record) Close() error {
	if r.Stream.discard != nil { // the stream is still open: on a lost connection, fasthttp closes the Record first
		r.Stream.discard()
	}

	r.Account.End(0) // release the reserved usage if the request was admitted but its body never arrived
	if r.TriedFirstLine() && r.Status == 0 {
		r.endWithoutBody()
	}
	r.Report()
	if r.Stream.Estimate != "" {
		r.Stream.metrics.CountEstimate(r.Route, r.Stream.Estimate)
	}

	counts := r.Stamp.Counts[:0]
	*r = Record{}
	r.Stamp.Counts = counts // saves an allocation
	recordPool.Put(r)
	return nil
}
