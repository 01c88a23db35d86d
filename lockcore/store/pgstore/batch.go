package pgstore

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// run decides a batch, normally in one transaction.
func (s *pgStore) run(calls []*store.Call) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	if err := s.decideAll(ctx, calls, s.transaction(s.decisions)); wasHeldUp(err) {
		slices.SortStableFunc(calls, func(a, b *store.Call) int { return bytes.Compare(a.Charge.Project[:], b.Charge.Project[:]) })
		s.decideUnblocked(ctx, calls)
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
	if err := s.decideAll(ctx, calls, s.transaction(s.decisions).skippingLocked()); !wasHeldUp(err) {
		return
	}
	if calls[0].Charge.Project == calls[len(calls)-1].Charge.Project {
		failAll(calls, errBlocked)
		return
	}
	s.decideUnblocked(ctx, calls[:len(calls)/2])
	s.decideUnblocked(ctx, calls[len(calls)/2:])
}

// decideAll sets the result of each call, and returns the error of the transaction.
func (s *pgStore) decideAll(ctx context.Context, calls []*store.Call, tx transaction) error {
	tx.scope = scopeOf(calls)
	tx.change = func(r *records) error {
		for _, call := range calls {
			call.Decision, call.Err = r.decide(call.Charge, call.Command)
		}
		return nil
	}
	err := s.transact(ctx, tx)
	if err != nil {
		failAll(calls, err)
	}
	return err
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
