package pgstore

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// run decides a batch of the fast lane, normally in one transaction.
func (s *pgStore) run(calls []*store.Call, grow store.Grow) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	tx := s.transaction(s.decisions)
	tx.afterWait = func(r *records) scope { // reading more records costs much less than another turn
		late := grow(func(call *store.Call) bool { return r.projects[call.Charge.Project] != nil })
		calls = append(calls, late...)
		return scopeOf(late)
	}
	if heldUp := s.attempt(ctx, tx, &calls); heldUp {
		s.decideUnblocked(ctx, calls)
	}
	s.report(calls)
}

// runSlow decides a batch of the slow lane. A project that other gateways keep busy is never found unlocked, so it waits
// for one. It holds no other project meanwhile, which would block that one at the other gateways.
func (s *pgStore) runSlow(calls []*store.Call) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	s.decideUnblocked(ctx, calls)
	blocked := map[uuid.UUID][]*store.Call{}
	for _, call := range calls {
		if errors.Is(call.Err, errBlocked) {
			blocked[call.Charge.Project] = append(blocked[call.Charge.Project], call)
		}
	}
	if projects := slices.Collect(maps.Values(blocked)); len(projects) > 0 {
		s.attempt(ctx, s.transaction(s.decisions), &projects[rand.N(len(projects))]) //nolint:gosec // any will do
	}
	s.report(calls)
}

// decideUnblocked decides all calls except those of blocked projects. A row that another session has inserted but not
// committed is invisible, so it can't be skipped. Halving the batch finds its project.
func (s *pgStore) decideUnblocked(ctx context.Context, calls []*store.Call) {
	if heldUp := s.attempt(ctx, s.transaction(s.decisions).skippingLocked(), &calls); !heldUp {
		return
	}
	slices.SortStableFunc(calls, func(a, b *store.Call) int { return bytes.Compare(a.Charge.Project[:], b.Charge.Project[:]) })
	if calls[0].Charge.Project != calls[len(calls)-1].Charge.Project {
		s.decideUnblocked(ctx, calls[:len(calls)/2])
		s.decideUnblocked(ctx, calls[len(calls)/2:])
	}
}

// attempt sets the results of calls, to which tx.afterWait may add. If the transaction is held up, all get errBlocked.
func (s *pgStore) attempt(ctx context.Context, tx transaction, calls *[]*store.Call) (heldUp bool) {
	tx.scope = scopeOf(*calls)
	tx.change = func(r *records) error {
		for _, call := range *calls {
			call.Decision, call.Err = r.decide(call.Charge, call.Command)
		}
		return nil
	}
	err := s.transact(ctx, tx)
	if heldUp = wasHeldUp(err); heldUp {
		err = errBlocked
	}
	if err != nil {
		for _, call := range *calls {
			call.Decision, call.Err = store.Decision{}, err
		}
	}
	return heldUp
}

// report counts blocked calls, and announces releases unless the server does.
func (s *pgStore) report(calls []*store.Call) {
	for _, call := range calls {
		if errors.Is(call.Err, errBlocked) {
			s.blocks.Add(1)
		} else if call.Decision.Lease.Verdict == lockcore.Released && !s.listening.Load() {
			s.released(call.Charge.Project, call.Command.Key)
		}
	}
}

func scopeOf(calls []*store.Call) (s scope) {
	for _, call := range calls {
		s.add(call.Charge, call.Command)
	}
	return s
}
