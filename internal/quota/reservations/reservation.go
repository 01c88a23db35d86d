package reservations

import (
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

// Share is the portion of a total reserved by one request.
type Share struct {
	Total ratelimit.Total // identifies the total and holds the reserved Amount
	Until int64           // expiry in Unix time on the store's clock; 0 if the store may not hold the reservation

	// Unit determines how much of the total the request consumes:
	//
	//   - limitdef.Requests: Total.Amount, once the request is sent
	//   - limitdef.Credits: the request's actual cost
	//   - any other unit: nothing
	Unit limitdef.Unit

	PeriodEnd time.Time // credits charged from this time on count toward the next period
	CanWait   bool      // true if plenty of quota is left, so settling can be deferred if usage matches the reservation
}

func (s *Share) isPermit() bool { return s.Unit == limitdef.Permits }
func (s *Share) isBucket() bool { return ratestore.IsLevel(&s.Total) && s.Unit == limitdef.Credits }

// Usage reports a project's recorded usage.
type Usage interface {
	// Floor returns the current value for a total's Floor. It must not call the Tracker.
	Floor(ratelimit.Total) int64
}

// Reservation holds one request's shares. It's renewed until it's settled, so its owner must call Settle no matter how
// the request ends.
type Reservation struct {
	tracker *Tracker
	project uuid.UUID
	usage   Usage // may be nil
	isSent  atomic.Bool

	// buckets holds the token bucket shares, which need no renewal. For these, Share.Until isn't an expiry: a nonzero
	// value just means that the store charged the bucket.
	buckets []Share

	// The Tracker's mutex guards these fields.
	shares      []Share
	requestedAt time.Time     // just before the store was last asked to make or renew the reservation
	renewal     chan struct{} // closed when the in-flight renewal returns; nil if there is none
}

// Keep renews a request's shares until they're settled. requestedAt is a time just before the store was asked to
// reserve them. The Reservation takes ownership of the slice.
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

// MarkSent records that the request may have reached the API. Call it before recording the request as usage.
func (r *Reservation) MarkSent() { r.isSent.Store(true) }

// setSharesLocked replaces the shares. If none are left, the reservation is no longer renewed.
func (r *Reservation) setSharesLocked(shares []Share) {
	r.shares = shares
	if p := r.tracker.projects[r.project]; p != nil && len(shares) == 0 {
		delete(p.open, r)
	}
}
