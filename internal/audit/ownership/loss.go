package ownership

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/lockcore"
)

const (
	maxRefusals = 3       // maximum refusals explained per id
	maxEvents   = 1000    // maximum events returned per query
	maxScan     = 100_000 // maximum events scanned per query

	// lookAhead is how far the search goes past a refusal. A request that preceded the refusal can still have a later
	// timestamp if its response was slow or its gateway's clock is ahead.
	lookAhead = 2 * maxSkew
)

// Source returns one page of events. isComplete is false if events between the query's Since and Until may be missing.
type Source func(context.Context, audit.Query) (page audit.Page, isComplete bool, err error)

// Refusals collects the lock_ownership_lost and lease_ended events worth explaining: the latest attempt by each of the
// last few owners.
type Refusals []*audit.Entry

// Add records e if it's a relevant refusal. Events must be added oldest first.
func (r *Refusals) Add(e *audit.Entry) {
	if !isLost(e) && !isFenced(e) {
		return
	}

	all := slices.DeleteFunc(*r, func(earlier *audit.Entry) bool {
		isSameSender := earlier.Owner == e.Owner && earlier.Reason == e.Reason // Reason holds a fenced request's token
		return isSameSender && isSameLock(earlier, e) && earlier.ProjectID == e.ProjectID
	})
	all = append(all, e)
	*r = all[max(0, len(all)-maxRefusals):]
}

func isSameLock(a, b *audit.Entry) bool { return mask.Name(a.LockKey) == mask.Name(b.LockKey) }

func isLost(e *audit.Entry) bool { return e.Code == lockcore.OwnershipLost.String() && e.Owner != "" }

func isFenced(e *audit.Entry) bool { return e.Code == eventcode.LeaseEnded && e.LockKey != "" }

// Scope returns a query that matches every event that [Explain] may ask for.
func Scope(refusal *audit.Entry) audit.Query {
	base, _ := slots.Split(refusal.LockKey)
	return audit.Query{ProjectID: refusal.ProjectID, LockPrefix: base, Until: refusal.End().Add(lookAhead)}
}

// Explain describes how the lease ended for one of the [Refusals]. The text contains client-supplied names.
func Explain(ctx context.Context, source Source, refusal *audit.Entry) string {
	text, _ := TryExplain(ctx, source, refusal)
	return text
}

// TryExplain is like [Explain] but also reports whether the search succeeded. On failure, text describes only the error.
func TryExplain(ctx context.Context, source Source, refusal *audit.Entry) (text string, ok bool) {
	l := loss{source: source, refusal: refusal}
	text, err := l.explain(ctx)
	if l.hasSkipped {
		text += " " + skipped
	}
	if err != nil {
		text = "The lock's events couldn't be searched to find out how the lease ended: " + strings.TrimSuffix(err.Error(), ".") + "."
	}
	return mask.Name(text), err == nil // events from 0.16.0 and earlier aren't masked
}

func (l *loss) explain(ctx context.Context) (string, error) {
	if err := l.readLeases(ctx); err != nil {
		return "", err
	}

	if isFenced(l.refusal) {
		text, err := l.explainFence(ctx)
		return "The request depended on the lock " + l.refusal.LockKey + ". " + text, err
	}

	own := l.ownLeases()
	if len(own) == 0 {
		acquire, err := l.findOtherSlot(ctx)
		return l.withoutLease(acquire), err
	}

	// A client may use the same lock token for several leases. Only the order of the requests shows which of them the
	// refused request was for.
	l.lease = own[len(own)-1]
	needsProof := len(own) > 1 || l.lease.Start.After(l.refusal.Time)
	if needsProof && !l.beganBeforeRefusal(l.lease) {
		return l.unknownOrder(), nil
	}

	return l.explainLease(ctx)
}

func (l *loss) explainFence(ctx context.Context) (string, error) {
	token := eventcode.ParseSentFence(l.refusal.Reason)
	i := slices.IndexFunc(l.leases, func(p *Period) bool { return p.Fence == token })
	if i < 0 {
		return l.withoutFence(token), nil
	}

	l.lease = l.leases[i]
	return l.explainLease(ctx)
}

func (l *loss) explainLease(ctx context.Context) (string, error) {
	if err := l.readUncertainty(ctx); err != nil {
		return "", err
	}

	l.failuresErr = l.readFailures(ctx) // the rest of the explanation is valid even if this fails
	return l.text(), nil
}

// loss holds the evidence gathered to explain one refusal.
type loss struct {
	source  Source
	refusal *audit.Entry

	leases     []*Period // the lock's leases, oldest first
	clocks     clocks
	readTo     time.Time // how far back the search got before hitting a limit; zero if it read everything
	hasSkipped bool      // true if the search skipped events just after the refusal

	lease       *Period      // the lease that the refused request was for
	hasGaps     bool         // true if events may be missing after the lease's last event
	unconfirmed *audit.Entry // a later request that failed but may have been applied, or nil

	// The owner's renewals between the lease's last extension and its expiry. During a flood, only some are recorded.
	failed       []*audit.Entry // renewals that failed with anything but lock_ownership_lost
	firstRefusal *audit.Entry   // first renewal before l.refusal that got lock_ownership_lost, or nil
	hasUnread    bool           // true if the renewal search hit a limit
	failuresErr  error          // error from the renewal search, if any
}

func (l *loss) query(classes ...audit.Class) audit.Query {
	return audit.Query{
		ProjectID: l.refusal.ProjectID, LockKey: l.refusal.LockKey, Classes: classes,
		Until: Scope(l.refusal).Until, Limit: maxEvents, MaxScan: maxScan,
	}
}

// readLeases reconstructs the lock's leases from its events. It queries each event class separately. In a single query,
// the next owner's renewals could fill the page and crowd out a release.
func (l *loss) readLeases(ctx context.Context) error {
	var events []*audit.Entry
	for _, class := range []audit.Class{audit.Ownership, audit.Renewal} {
		page, err := l.readAround(ctx, l.query(class))
		if err != nil {
			return err
		}

		events = append(events, page.Entries...)
		if end := time.Unix(0, page.Next.UnixNano); !page.Next.IsZero() && end.After(l.readTo) {
			l.readTo = end
		}
	}

	l.clocks = audit.Query{}.Select(events).Entries
	l.leases = Evidence{Events: l.clocks}.Periods()
	return nil
}

// readAround returns the events that match q. If they don't fit on one page, it fetches a separate page of events from
// before the refusal so that later events can't crowd them out.
func (l *loss) readAround(ctx context.Context, q audit.Query) (audit.Page, error) {
	latest, _, err := l.source(ctx, q)
	if err != nil || latest.Next.IsZero() {
		return latest, err
	}

	q.Until = l.refusal.End()
	l.hasSkipped = l.hasSkipped || latest.Next.UnixNano > q.Until.UnixNano()

	page, _, err := l.source(ctx, q)
	page.Entries = audit.Query{}.Select(slices.Concat(page.Entries, latest.Entries)).Entries
	return page, err
}

// ownLeases returns the leases held with the refused lock token, excluding any that definitely began after the refusal.
func (l *loss) ownLeases() []*Period {
	own := slices.DeleteFunc(slices.Clone(l.leases), func(p *Period) bool { return p.owner != l.refusal.Owner })
	for len(own) > 0 && l.beganAfterRefusal(own[len(own)-1]) {
		own = own[:len(own)-1]
	}
	return own
}

func (l *loss) beganBeforeRefusal(p *Period) bool {
	refused := l.clocks.timeOf(l.refusal)
	return refused.start.Sub(p.Start) > refused.tolerance || (p.Acquire != nil && l.clocks.isBefore(p.Acquire, l.refusal))
}

func (l *loss) beganAfterRefusal(p *Period) bool {
	refused := l.clocks.timeOf(l.refusal)
	return p.Start.Sub(refused.end) > refused.tolerance || l.followsRefusal(p.Acquire)
}

func (l *loss) followsRefusal(e *audit.Entry) bool {
	return e != nil && l.clocks.isBefore(l.refusal, e)
}

// findOtherSlot returns the latest event in which the lock token acquired a different slot of the same lock, or nil.
// This catches clients that ignore the Location header and renew the wrong key.
func (l *loss) findOtherSlot(ctx context.Context) (*audit.Entry, error) {
	base, _ := slots.Split(l.refusal.LockKey)
	q := l.query(audit.Ownership)
	q.LockKey = ""
	q.LockPrefix = slots.Prefix(base)

	page, err := l.readAround(ctx, q)
	for _, e := range slices.Backward(page.Entries) {
		isOwnAcquire := e.Owner == l.refusal.Owner && e.Extends()
		if isOwnAcquire && !isSameLock(e, l.refusal) && !l.followsRefusal(e) {
			return e, err
		}
	}
	return nil, err
}

// readUncertainty checks whether anything unrecorded could have happened to the lease or its lock token after the
// lease's last event. It looks for gaps in the history and for failed requests that may have been applied anyway.
func (l *loss) readUncertainty(ctx context.Context) error {
	last := l.lastEvent()
	q := l.query(audit.Ownership, audit.Renewal, audit.Unchanged) // a gap in any of them matters
	q.Status = http.StatusServiceUnavailable
	q.Since = last.Time.Add(-maxSkew)

	failures, isComplete, err := l.source(ctx, q)
	l.hasGaps = l.hasSkipped || !isComplete || !failures.Next.IsZero() || l.readTo.After(last.Time)

	for _, e := range slices.Backward(failures.Entries) {
		if l.mayHaveApplied(e) && !l.clocks.isBefore(e, last) && !l.followsRefusal(e) {
			l.unconfirmed = e
			break
		}
	}
	return err
}

// mayHaveApplied reports whether a failed request may still have taken effect and changed the refused owner's leases.
func (l *loss) mayHaveApplied(e *audit.Entry) bool {
	isOwn := e.Owner == l.lease.owner
	switch {
	case e.Outcome != "unknown":
		return false
	case l.lease.release != nil:
		return isOwn && e.Operation == lockcore.Acquire.String()
	}
	return isOwn || e.Operation == lockcore.ForceRelease.String()
}

// lastEvent returns the event that carries the lease's last recorded expiry.
func (l *loss) lastEvent() *audit.Entry { return cmp.Or(l.lease.release, l.lease.extension) }

// next returns the lease that followed the lost one, or nil if none had begun by the time of the refusal.
func (l *loss) next() *Period {
	later := l.leases[slices.Index(l.leases, l.lease)+1:]
	if len(later) == 0 || l.beganAfterRefusal(later[0]) {
		return nil
	}
	return later[0]
}
