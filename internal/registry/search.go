package registry

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// lastForSearch catches up, and returns the change that the server of a search has to have.
func (r *Registry) lastForSearch(ctx context.Context) (changes.Position, error) {
	if err := r.CatchUp(ctx); err != nil {
		return changes.Position{}, err
	}
	return r.lastChange(), nil
}

// search returns the changes that a query selects, up to q.Needs. The query needs a Limit.
//
// Only the follower checks its server. The searchers' connections may lead to a former primary, which lacks the latest
// changes, or has some that were never confirmed. So a search returns only what the follower has seen too.
func (r *Registry) search(ctx context.Context, q changes.Query, timeout time.Duration) ([]decodedChange, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	found, err := r.readAll(limited, q)
	if errors.Is(err, changes.ErrMissingChange) {
		r.storage.Reconnect(changes.Searchers)
	}
	if err != nil && limited.Err() == nil && r.follower != nil { // a search that was too slow would hold the follower up
		found, err = r.searchAsFollower(limited, q)
	}
	if err != nil {
		return nil, fmt.Errorf("the registry can't be read: %w", err)
	}

	return slices.DeleteFunc(found, func(change decodedChange) bool { return change.Number > q.Needs.Number }), nil
}

// searchAsFollower borrows the follower's connection. Searches take turns, so that the follower waits for one at most.
func (r *Registry) searchAsFollower(ctx context.Context, q changes.Query) ([]decodedChange, error) {
	select {
	case r.follower.lent <- struct{}{}:
		defer func() { <-r.follower.lent }()
	case <-ctx.Done():
		return nil, errSlowRead
	}

	// A canceled read closes its connection, and the next one might lead to the former primary.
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
