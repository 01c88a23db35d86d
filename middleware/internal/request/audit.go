package request

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"net/netip"
	"slices"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/lru"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// servedProjects is how many recently active projects an Audit remembers.
const servedProjects = 100

// Audit logs lock requests and forwarded requests as JSON lines. Lines are queued, so a stalled log doesn't block
// requests unless Strict is set.
type Audit struct {
	AuditConfig
	log    *auditlog.Log
	Served lru.Cache[uuid.UUID, struct{}] // projects that used locks most recently
}

// AuditConfig configures an Audit.
type AuditConfig struct {
	Gateway string           // name of this gateway in its audit lines
	Trusted configs.Networks // proxies trusted to report the client address
	Logger  *slog.Logger     // receives audit log errors; nil means the default logger

	Forwarded string             // selects the forwarded requests to log; empty means configs.AuditAll
	Keep      func(*audit.Entry) // if set, receives each event to store it for searches; must not block

	Strict bool // log a request before it can have an effect; see GATEWAY_AUDIT_STRICT
}

// NewAudit returns an Audit that writes to out.
func NewAudit(out io.Writer, config AuditConfig) *Audit {
	config.Forwarded = cmp.Or(config.Forwarded, configs.AuditAll)
	if config.Keep == nil {
		config.Keep = func(*audit.Entry) {}
	}

	return &Audit{
		AuditConfig: config,
		log:         auditlog.New(out, auditlog.Config{Gateway: config.Gateway, Keep: config.Keep, Logger: config.Logger}),
		Served:      lru.New[uuid.UUID, struct{}](servedProjects),
	}
}

// Level returns which forwarded requests are logged. a may be nil.
func (a *Audit) Level() stamp.AuditLevel {
	switch {
	case a == nil || a.Forwarded == configs.AuditOff:
		return stamp.AuditsNothing
	case a.Forwarded == configs.AuditErrors:
		return stamp.AuditsErrors
	}
	return stamp.AuditsAll
}

// Write logs a finished request. Lock requests from authorized callers are always logged. Unauthorized requests are
// logged only up to a limit, because anyone could flood the log with them.
func (a *Audit) Write(c *fasthttp.RequestCtx, r *Record) {
	if r.IsUnmatched {
		a.writeUnmatched(c, r)
		return
	}

	if r.admitter != nil && a.tracksRefusal(r) {
		r.admitter.IdentifyRefusedKey(c, r)
	}

	switch {
	case r.Operation == audit.Forward:
		a.writeForwarded(c, r)
	case r.Permitted && r.Status == fasthttp.StatusTooManyRequests:
		a.log.AddOverQuota(a.event(c, r), a.sender(c, r))
	case r.Permitted:
		a.log.Add(a.event(c, r))
	default:
		a.writeUnpermitted(c, r)
	}
}

// writeUnpermitted logs a lock or registry request from an unauthorized caller.
func (a *Audit) writeUnpermitted(c *fasthttp.RequestCtx, r *Record) {
	var flood auditlog.Flood
	if a.tracksRefusal(r) && r.HasKnownKey() {
		flood = auditlog.Flood{ProjectID: r.ProjectID, Status: r.Status, KnownKey: true}
		if r.Operation == audit.Registry {
			flood.Operation = audit.Registry
		}
	}

	if destination := a.log.ChooseDestination(flood, a.sender(c, r), auditlog.Nowhere); destination != auditlog.Nowhere {
		a.log.AddTo(destination, a.event(c, r))
	}
}

// sender identifies the caller for flood control: by user id if there is one, otherwise by key and address.
func (a *Audit) sender(c *fasthttp.RequestCtx, r *Record) auditlog.Caller {
	if r.UserID != "" {
		return auditlog.Caller{UserID: r.UserID}
	}
	return auditlog.Caller{KeyID: r.KeyID, Address: a.Client(c)}
}

func (a *Audit) event(c *fasthttp.RequestCtx, r *Record) audit.Event {
	r.Client = a.Client(c)
	r.Gateway = a.Gateway

	e := r.MainEvent()
	if r.Operation == audit.Registry {
		e.Method = r.Method
		e.Path = PathOf(c.Request.Header.RequestURI())
	}
	return e
}

// Client returns the client's address. The first call saves the address in the Record, along with the user agent and
// ids such as X-Request-Id. Reading them again later would be unsafe, because an upload's trailers can modify
// the request headers.
func (a *Audit) Client(c *fasthttp.RequestCtx) string {
	r := RecordOf(c)
	if r.Client == "" {
		var buffer [4]netip.Addr
		hops := clientconn.Hops(buffer[:], c, a.Trusted)
		r.Client = hops[0].String()
		if a.Trusted.Contains(hops[len(hops)-1]) {
			r.ExternalIDs.IsFromProxy = true
		}
		r.readIDs(&c.Request.Header)
		r.userAgent = c.Request.Header.UserAgent()
	}
	return r.Client
}

// Err returns an error while audit lines can't be written.
func (a *Audit) Err() error { return a.log.Err() }

// Lost returns the number of lines that were lost.
func (a *Audit) Lost() uint64 { return a.log.Lost() }

// Close flushes the queued lines, giving up when ctx is done.
func (a *Audit) Close(ctx context.Context) error { return a.log.Close(ctx) }

// Projects returns the projects that used locks recently, most recent first.
func (a *Audit) Projects() []uuid.UUID {
	ids := a.Served.Keys()
	slices.Reverse(ids)
	return ids
}

// PendingFloods returns summaries of the ongoing floods, which the history doesn't have yet.
func (a *Audit) PendingFloods() []*audit.Entry { return a.log.PendingFloods() }
