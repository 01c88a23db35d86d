package reservations

import (
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

// Share is what one request has reserved of one total.
type Share struct {
	Total ratelimit.Total // names the total, and has the reserved Amount
	Until int64           // expiry of the reservation on the store's clock, in Unix time; 0 if the store may not have it

	// Unit says what the request uses of the total: its Amount of Requests once it's sent, the Credits that it costs, and
	// nothing of any other unit.
	Unit limitdef.Unit

	PeriodEnd time.Time // credits that are charged from then on belong to the next total
	CanWait   bool      // true if so much is left that the settlement may wait, provided that it confirms the Amount
}

func (s *Share) isPermit() bool { return s.Unit == limitdef.Permits }
func (s *Share) isBucket() bool { return ratestore.IsLevel(&s.Total) && s.Unit == limitdef.Credits }

// Usage knows what a project has used.
type Usage interface {
	// Floor returns the current value for a total's Floor. It must not call the Tracker.
	Floor(ratelimit.Total) int64
}

// Reservation has the shares of one request. It's renewed until it's settled, so its owner has to call Settle however the
// request ends.
type Reservation struct {
	tracker *Tracker
	project uuid.UUID
	usage   Usage // may be nil
	isSent  atomic.Bool

	// buckets are the shares of token buckets, which have nothing to renew. Their Until only says whether the store has taken
	// the Amount.
	buckets []Share

	// The Tracker's mutex guards these fields.
	shares      []Share
	requestedAt time.Time     // just before the store was last asked to make or renew the reservation
	renewal     chan struct{} // closed when the renewal that is under way has returned; nil without one
}

// Keep renews a request's shares until they're settled. askedAt is a time just before the store was asked to reserve them.
// The Reservation owns the slice.
func (tr *Tracker) Keep(project uuid.UUID, shares []Share, usage Usage, requestedAt time.Time) *Reservation {
	r := &Reservation{tracker: tr, project: project, usage: usage, shares: shares[:0], requestedAt: requestedAt}
	for i := range shares {
		if shares[i].isBucket() {
			r.buckets = append(r.buckets, shares[i])
		} else {
			r.shares = append(r.shares, shares[i])
		}
	}
	if len(r.shares) == 0 {
		return r
	}

	tr.mu.Lock()
	defer tr.mu.Unlock()
	if !tr.isClosed {
		tr.projectLocked(project).open[r] = struct{}{}
	}
	return r
}

// MarkSent notes that the request may have reached the API. Call it before the request becomes usage.
func (r *Reservation) MarkSent() { r.isSent.Store(true) }

// setSharesLocked replaces the shares. With the last one, the renewals end.
func (r *Reservation) setSharesLocked(shares []Share) {
	r.shares = shares
	if p := r.tracker.projects[r.project]; p != nil && len(shares) == 0 {
		delete(p.open, r)
	}
}
