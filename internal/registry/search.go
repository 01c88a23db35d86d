package registry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// lastForSearch catches up and returns the last change, which a server must have in order to serve a search.
func (r *Registry) lastForSearch(ctx context.Context) (changes.Position, error) {
	if err := r.CatchUp(ctx); err != nil {
		return changes.Position{}, err
	}
	return r.lastChange(), nil
}

// search returns the changes selected by q, up to q.Needs. q.Limit must be set.
//
// Only the follower verifies its server. A search connection may reach a former primary, which may lack recent changes
// or hold unconfirmed ones, so search returns only changes that the follower has also seen.
func (r *Registry) search(ctx context.Context, q changes.Query, timeout time.Duration) ([]decodedChange, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	found, err := r.readAll(limited, q)
	if errors.Is(err, changes.ErrMissingChange) {
		r.storage.Reconnect(changes.Searchers)
	}
	if err != nil && limited.Err() == nil && r.follower != nil { // retrying after a timeout would stall the follower
		found, err = r.searchAsFollower(limited, q)
	}
	if err != nil {
		return nil, fmt.Errorf("the registry can't be read: %w", err)
	}

	return slices.DeleteFunc(found, func(change decodedChange) bool { return change.Number > q.Needs.Number }), nil
}

// searchAsFollower runs a search on the follower's connection. These searches are serialized so that the follower never
// waits for more than one.
func (r *Registry) searchAsFollower(ctx context.Context, q changes.Query) ([]decodedChange, error) {
	select {
	case r.follower.lent <- struct{}{}:
		defer func() { <-r.follower.lent }()
	case <-ctx.Done():
		return nil, errSlowRead
	}

	// Canceling the read would close the connection, and its replacement might reach the former primary.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.config.Timeout)
	defer cancel()

	q.Follows = true
	return r.readAll(ctx, q)
}

func (r *Registry) readAll(ctx context.Context, q changes.Query) (found []decodedChange, err error) {
	err = r.storage.Read(ctx, q, func(change changes.Change) error {
		d, err := decode(change)
		found = append(found, d)
		return err
	})
	return found, err
}
