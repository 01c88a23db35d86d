package registry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// lastForSearch catches up and returns the last change. A search uses a database server only if it has this change.
func (r *Registry) lastForSearch(ctx context.Context) (changes.Position, error) {
	if err := r.CatchUp(ctx); err != nil {
		return changes.Position{}, err
	}
	return r.lastChange(), nil
}

// search returns the changes selected by q, up to q.Needs. q.Limit must be set.
//
// Unlike the follower, a search doesn't verify which database server it's connected to. It may reach a former primary,
// which can lack recent changes or hold unconfirmed ones. It therefore returns only changes that the follower has also
// seen.
func (r *Registry) search(ctx context.Context, q changes.Query, timeout time.Duration) ([]decodedChange, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	found, err := r.readAll(limited, q)
	if errors.Is(err, changes.ErrMissingChange) {
		r.storage.Reconnect(changes.Searchers)
	}
	if err != nil && limited.Err() == nil && r.follower != nil { // a search that timed out would stall the follower too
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
	case r.follower.searchSem <- struct{}{}:
		defer func() { <-r.follower.searchSem }()
	case <-ctx.Done():
		return nil, errSlowRead
	}

	// Ignore the caller's cancellation. Canceling the read would close the follower's connection, and a new connection
	// might reach a former primary.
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
