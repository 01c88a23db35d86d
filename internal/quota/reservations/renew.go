package reservations

import (
	"context"
	"errors"
	"hash/crc32"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	renewalInterval = 3 * time.Second // lets one renewal fail within ratestore.ReservationLifetime
	minRenewalAge   = time.Second     // age below which a reservation isn't renewed, so that most requests never are
)

// nextRenewal returns a project's first turn after now. All of its reservations are due together, so that they share a call.
// The projects are spread over the interval, so that locks never wait behind all of them.
func nextRenewal(project uuid.UUID, now time.Time) time.Time {
	offset := time.Duration(crc32.ChecksumIEEE(project[:])) * time.Microsecond
	sinceLast := (time.Duration(now.UnixNano()) + offset) % renewalInterval
	return now.Add(renewalInterval - sinceLast)
}

// renewIfDueLocked starts the renewal of a project's reservations, if it's the project's turn.
func (tr *Tracker) renewIfDueLocked(p *project, now time.Time) {
	if p.isRenewing || now.Before(p.renewAt) {
		return
	}
	p.renewAt = nextRenewal(p.id, now)

	var due []*Reservation
	for r := range p.open {
		if now.Sub(r.requestedAt) >= minRenewalAge {
			due = append(due, r)
		}
	}
	if len(due) == 0 {
		return
	}

	p.isRenewing = true
	tr.background.Go(func() {
		for isOpen := true; isOpen && len(due) > 0; {
			isOpen = tr.renewalCalls.do(tr.closing, func() { due = tr.renewSome(p.id, due) })
		}

		tr.mu.Lock()
		defer tr.mu.Unlock()
		p.isRenewing = false
	})
}

// renewal is one call that renews reservations.
type renewal struct {
	call
	parts []renewalEntry
	done  chan struct{}
}

// renewalEntry is one reservation in a renewal.
type renewalEntry struct {
	*Reservation
	remaining []Share // the shares that the call renews; it settles the others
}

// renewSome renews as many reservations as fit into one call, and returns the others.
func (tr *Tracker) renewSome(project uuid.UUID, due []*Reservation) (rest []*Reservation) {
	n := renewal{done: make(chan struct{})}
	rest = tr.beginRenewal(&n, due)

	var d store.Decision
	var err error
	requestedAt := time.Now()
	if len(n.totals) > 0 {
		d, err = tr.send(context.Background(), project, &n.call)
	}

	tr.endRenewal(&n, requestedAt, d.At, err)
	return rest
}

func (tr *Tracker) beginRenewal(n *renewal, due []*Reservation) (rest []*Reservation) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.isClosed {
		return nil
	}

	for i, r := range due {
		if len(r.shares) == 0 { // it was settled while the renewal waited for its turn
			continue
		}
		if len(n.parts) > 0 && !n.hasSpaceFor(r.shares) {
			return due[i:]
		}
		n.addLocked(r)
	}
	return nil
}

func (n *renewal) hasSpaceFor(shares []Share) bool {
	count := len(n.totals)
	for i := range shares {
		if n.find(&shares[i].Total) < 0 {
			count++
		}
	}
	return count <= maxTotals
}

// addLocked ends each share, and reserves it again. Each total gets its current floor: without that, an emptied store would
// take the restored amount for a part of the next request's floor.
//
// A request that has been sent is usage already. Its share is settled instead, because restoring it would count it twice.
func (n *renewal) addLocked(r *Reservation) {
	part := renewalEntry{Reservation: r}
	for _, share := range r.shares {
		position := n.include(share.Total, r.usage)
		end := ratelimit.End{Position: position, Until: share.Until, Amount: share.Total.Amount}

		// Read isSent after the floor: if the floor includes the request, that has been marked by now.
		if share.Unit == limitdef.Requests && r.isSent.Load() {
			end.Used = end.Amount
		} else {
			n.totals[position].Renewed += end.Amount
			part.remaining = append(part.remaining, share)
		}
		n.end(end)
	}

	r.renewal = n.done
	n.parts = append(n.parts, part)
}

// endRenewal notes the result of a renewal, and lets the settlements go on that have waited for it. at is the store's time.
func (tr *Tracker) endRenewal(n *renewal, requestedAt, at time.Time, err error) {
	// If the outcome is unknown, so is the end of the reservations. They're left to expire, and the next renewal makes new ones.
	var until int64
	if err == nil {
		until = ratestore.ReservedUntil(at)
	}

	tr.mu.Lock()
	defer tr.mu.Unlock()
	defer close(n.done)

	for _, part := range n.parts {
		part.renewal = nil
		part.noteAgeLocked()
		if errors.Is(err, store.ErrNotApplied) {
			continue
		}

		for i := range part.remaining {
			part.remaining[i].Until = until
		}
		part.requestedAt = requestedAt
		part.setSharesLocked(part.remaining)
	}
}
