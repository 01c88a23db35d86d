package pgstore

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// run decides a batch, normally in one transaction. If that has to wait for its turn, it also takes the requests that
// have arrived meanwhile: reading their records costs much less than another turn.
func (s *pgStore) run(calls []*store.Call, grow store.Grow) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	tx := s.transaction(s.decisions)
	tx.scope = scopeOf(calls)
	tx.afterWait = func(r *records) scope {
		late := grow(func(call *store.Call) bool { return r.projects[call.Charge.Project] != nil })
		calls = append(calls, late...)
		return scopeOf(late)
	}
	tx.change = func(r *records) error { return r.decideAll(calls) }
	if err := s.transact(ctx, tx); wasHeldUp(err) {
		slices.SortStableFunc(calls, func(a, b *store.Call) int { return bytes.Compare(a.Charge.Project[:], b.Charge.Project[:]) })
		s.decideUnblocked(ctx, calls)
	} else if err != nil {
		failAll(calls, err)
	}
	for _, call := range calls {
		if errors.Is(call.Err, errBlocked) {
			s.blocks.Add(1)
		} else if call.Decision.Lease.Verdict == lockcore.Released && !s.listening.Load() {
			s.released(call.Charge.Project, call.Command.Key)
		}
	}
}

// decideUnblocked decides calls, which are sorted by project, except those of blocked projects. A row that another
// session has inserted but not committed is invisible, so it can't be skipped. Halving the batch finds its project.
func (s *pgStore) decideUnblocked(ctx context.Context, calls []*store.Call) {
	tx := s.transaction(s.decisions).skippingLocked()
	tx.scope, tx.change = scopeOf(calls), func(r *records) error { return r.decideAll(calls) }
	switch err := s.transact(ctx, tx); {
	case err == nil:
	case !wasHeldUp(err):
		failAll(calls, err)
	case len(tx.scope.projects) == 1:
		failAll(calls, errBlocked)
	default:
		s.decideUnblocked(ctx, calls[:len(calls)/2])
		s.decideUnblocked(ctx, calls[len(calls)/2:])
	}
}

func (r *records) decideAll(calls []*store.Call) error {
	for _, call := range calls {
		call.Decision, call.Err = r.decide(call.Charge, call.Command)
	}
	return nil
}

func scopeOf(calls []*store.Call) (s scope) {
	for _, call := range calls {
		s.add(call.Charge, call.Command)
	}
	return s
}

func failAll(calls []*store.Call, err error) {
	for _, call := range calls {
		call.Decision, call.Err = store.Decision{}, err
	}
}
