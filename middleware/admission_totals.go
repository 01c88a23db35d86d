package middleware

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/ratelimit"
)

// This file has the steps that reserve a request's share of its small quotas in the store, and settle it. The comment of
// package ratelimit tells the whole story.

// smallQuota is the most requests for which a quota is worth two calls to the store each.
const smallQuota = 100_000

// isSmall reports whether the store keeps an allowance's total. A request that takes nothing needs none.
func (q *quota) isSmall() bool { return q.allowed <= smallQuota*q.need }

func (w window) start() time.Time { return time.Unix(w.reset-w.length, 0) }

// totals returns the request's share of its small quotas, or nil. Call it after update.
func (all *allowances) totals() *ratelimit.Totals {
	var small []ratelimit.Total
	for i := range all.list() {
		if q := &all.quotas[i]; q.isSmall() {
			small = append(small, ratelimit.Total{Name: q.name, Start: q.start(), Amount: q.need, Max: q.allowed, Floor: q.used - all.reserved[i]})
		}
	}

	if small == nil {
		return nil
	}
	return &ratelimit.Totals{Quotas: small}
}

// setTotals replaces the gateway's numbers for the small quotas with the store's, as they were before this request. It
// reports whether the request has fit into all of them.
func (all *allowances) setTotals(result *ratelimit.Result) (fits bool) {
	fits = true
	next := 0 // position in the result
	for i := range all.list() {
		q := &all.quotas[i]
		if !q.isSmall() {
			continue
		}

		q.used = result.Taken.At(next)
		all.reserved[i] = result.Reserved.At(next)
		next++
		if result.Admitted {
			q.used -= q.need
			all.reserved[i] -= q.need
		}
		fits = fits && !q.isUsedUp()
	}
	return fits
}

// noteTotals takes the totals from a result of the store. It returns a refusal if they have too little left.
func (k *quotaCheck) noteTotals(result *ratelimit.Result) *refusal {
	all := &k.allowances
	if result.Taken.Len() == 0 { // there are none, or the store has ignored them
		return nil
	}
	if !all.setTotals(result) {
		return all.refuse(k.record.Time)
	}

	if result.Admitted {
		small := slices.DeleteFunc(slices.Clone(all.list()), func(q quota) bool { return !q.isSmall() })
		k.account.inStore = &storeReservation{admission: k.admission, record: k.record, quotas: small}
	}
	return nil
}

// storeReservation is what the store has reserved for a request, until that is settled.
type storeReservation struct {
	admission *Admission
	record    *Record
	quotas    []quota // the small ones, with the store's totals before the request
}

// show puts the store's totals back into allowances that were updated since, unless a new period has begun.
func (s *storeReservation) show(all *allowances) {
	for _, exact := range s.quotas {
		for i := range all.list() {
			if q := &all.quotas[i]; q.limit == exact.limit && q.reset == exact.reset {
				q.used = exact.used
			}
		}
	}
}

// settlement returns the charge that replaces the reservation with what was used.
func (s *storeReservation) settlement(project uuid.UUID, used usage.Amount, now time.Time) ratelimit.Charge {
	totals := &ratelimit.Totals{Settles: true}
	for _, q := range s.quotas {
		total := ratelimit.Total{Name: q.name, Start: q.start(), Amount: q.need, Used: q.partOf(used)}

		// Credits are billed in the period in which the response begins, which may be the next one.
		if end := time.Unix(q.reset, 0); q.inCredits && !now.Before(end) {
			totals.Quotas = append(totals.Quotas, ratelimit.Total{Name: q.name, Start: end, Used: total.Used})
			total.Used = 0
		}
		totals.Quotas = append(totals.Quotas, total)
	}
	return ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Totals: totals}
}

// settle ends the request's reservation in the store, if it has one. It never tries twice: the store may have applied the
// first attempt, and would then end another request's reservation.
func (a *account) settle(credits int64) {
	s := a.inStore
	if s == nil {
		return
	}
	a.inStore = nil

	used := usage.Amount{Credits: credits}
	if !a.sentAt.IsZero() {
		used.Requests = 1
	}
	_, _ = s.admission.attempt(s.record, s.settlement(a.project, used, time.Now()), onlyCount) // the circuit breaker logs a failure
}
