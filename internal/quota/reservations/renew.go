package reservations

import (
	"context"
	"errors"
	"hash/crc32"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	renewalInterval = 3 * time.Second // short enough for a reservation to survive one failed renewal
	minRenewalAge   = time.Second     // younger reservations are skipped, so most requests never need a renewal
)

// nextRenewal returns the project's next renewal time after now. A project's reservations are renewed together so that
// they share a call. Different projects renew at different times, so that a lock request never queues behind every
// project's renewal.
func nextRenewal(project uuid.UUID, now time.Time) time.Time {
	offset := time.Duration(crc32.ChecksumIEEE(project[:])) * time.Microsecond
	sinceLast := (time.Duration(now.UnixNano()) + offset) % renewalInterval
	return now.Add(renewalInterval - sinceLast)
}

// renewIfDueLocked starts renewing a project's reservations if they are due.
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
	remaining []Share // shares that the call renews; the rest are settled
}

// renewSome renews as many reservations as fit in one call and returns the rest.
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
		if len(r.shares) == 0 { // settled while the renewal was queued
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

// addLocked adds r to the renewal, which releases each share and reserves it again.
//
// Each total is sent with its current Floor (the recorded usage), in case the store has lost its data. The store then
// restores the reservation on top of that usage. If the Floor arrived only with the next request, the store would treat
// the reservation as part of it and undercount.
//
// Once a request has been sent to the API, its share of a request quota is settled rather than renewed. The request is
// already recorded as usage, so reserving it again would count it twice.
func (n *renewal) addLocked(r *Reservation) {
	part := renewalEntry{Reservation: r}
	for _, share := range r.shares {
		position := n.include(share.Total, r.usage)
		end := ratelimit.End{Position: position, Until: share.Until, Amount: share.Total.Amount}

		// Load isSent only after n.include has read the recorded usage. If that usage includes this request, isSent is
		// then guaranteed to be set.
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

// endRenewal records a renewal's result and unblocks the settlements waiting for it. The at argument is the time of the
// renewal on the store's clock.
func (tr *Tracker) endRenewal(n *renewal, requestedAt, at time.Time, err error) {
	// If the call's outcome is unknown, the reservations may have either the old expiry or the new one, so they can't
	// be released. Leave them to expire; the next renewal creates new ones.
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
