package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// verdict is the result of checking receipts against a state. Covered receipts can be dropped, and missing ones
// indicate lost changes. The receipt for the state's last change is in neither list, because it must be kept.
type verdict struct {
	of   *state           // state that was checked; used only to detect that it has been replaced
	last changes.Position // the state's last change at the time of the check

	covered []Receipt // changes that precede last, or whose loss was accepted
	missing []Receipt // newest first
}

// check looks up receipts in the registry. If it fails, it's unknown which changes are missing.
func (r *Registry) check(ctx context.Context, receipts []Receipt) (v verdict, err error) {
	if err := r.catchUpTo(ctx, receipts); err != nil {
		return v, err
	}

	v, open := r.classify(receipts)
	last := v.last
	if len(open) == 0 {
		return v, nil
	}

	// The in-memory state doesn't remember past changes, so look them up in the table. Look up the state's last change
	// too. If that is gone, the table no longer matches the state and the result can't be trusted.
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

// catchUpTo tries to read changes up to the highest-numbered receipt. If the table ends before that number, the
// database may have moved to another server, so catchUpTo reconnects and tries again.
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

// classify returns a partial verdict based on the state alone, along with the receipts that need a table lookup.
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
