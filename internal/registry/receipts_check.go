package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// verdict says which receipts a state has. The receipt of the state's last change is in neither list: it has to be kept.
type verdict struct {
	of   *state           // only for comparing with the current one
	last changes.Position // the state's last change at the time

	covered []Receipt // their changes come before the last one, or their loss was accepted
	missing []Receipt // the newest first
}

// check looks receipts up in the registry. After an error, it's unknown what the registry lacks.
func (r *Registry) check(ctx context.Context, receipts []Receipt) (v verdict, err error) {
	if err := r.catchUpTo(ctx, receipts); err != nil {
		return v, err
	}

	v, open := r.classify(receipts)
	last := v.last
	if len(open) == 0 {
		return v, nil
	}

	// The state has only the latest changes, so the table has to tell. It speaks for the state if it has its last change.
	numbers := []int64{last.Number}
	for _, receipt := range open {
		numbers = append(numbers, receipt.Number)
	}
	has, err := r.positions(ctx, changes.Query{Numbers: numbers, Follows: true})
	if err != nil {
		return v, fmt.Errorf("the registry can't be read: %w", err)
	}
	if last.Number > 0 && !has[last] {
		return v, fmt.Errorf("the registry can't be read: %w", errRestored)
	}

	for _, receipt := range open {
		switch {
		case !has[receipt.position()]:
			v.missing = append(v.missing, receipt)
		case receipt.Number < last.Number:
			v.covered = append(v.covered, receipt)
		}
	}
	return v, nil
}

// catchUpTo tries to read up to the highest of the receipts. If its server doesn't have that much, the database may have
// moved, so it connects again.
func (r *Registry) catchUpTo(ctx context.Context, receipts []Receipt) error {
	isBehind := func() bool {
		v, open := r.classify(receipts)
		return slices.ContainsFunc(open, func(receipt Receipt) bool { return receipt.Number > v.last.Number })
	}

	if !isBehind() {
		return nil
	}
	if err := r.CatchUp(ctx); err != nil || !isBehind() {
		return err
	}
	r.storage.Reconnect(changes.Readers)
	return r.CatchUp(ctx)
}

// classify returns the verdict as far as the state can give it, and the receipts that have to be looked up in the table.
func (r *Registry) classify(receipts []Receipt) (v verdict, open []Receipt) {
	r.mu.RLock()
	defer r.mu.RUnlock()

	v = verdict{of: r.state, last: r.state.last}
	for _, receipt := range receipts {
		switch {
		case receipt.position() == v.last:
		case r.state.hasAccepted(receipt):
			v.covered = append(v.covered, receipt)
		default:
			open = append(open, receipt)
		}
	}
	return v, open
}
