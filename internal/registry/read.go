package registry

import (
	"context"
	"errors"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
)

const (
	// loadTimeout is far longer than a normal load. It exists only to abort a load whose connection has hung.
	loadTimeout = 2 * time.Minute

	// changesPerRead keeps each read within Config.Timeout, even after a large import or a long outage.
	changesPerRead = 1000

	// blockBeforeRestart is the advice for a gateway whose memory holds the only copy of its registry.
	blockBeforeRestart = "restart the gateway only after the policy file blocks revoked keys and suspended and removed projects " +
		"(see docs/registry.md#if-the-registry-is-lost)"
)

var (
	errRestored = errors.New("the last change is missing or different")
	errEmpty    = errors.New("its table is empty, as it is during a restore; if it's meant to be empty, " + blockBeforeRestart)
)

// read brings the state up to date. Only one goroutine may call it. No other goroutine modifies the state, so this one
// needs the mutex only for writing.
func (r *Registry) read(ctx context.Context) error {
	if err := r.readChanges(ctx); err != nil {
		return err
	}
	return r.loadFirst(ctx)
}

func (r *Registry) readChanges(ctx context.Context) error {
	if !r.loaded {
		return r.load(ctx)
	}
	if err := r.readPages(ctx); !errors.Is(err, errRestored) {
		return err
	}

	switch isRestored, err := r.confirmRestore(ctx); {
	case err != nil:
		return err
	case isRestored:
		return r.load(ctx)
	}
	return r.readPages(ctx) // the new connection reached a server that has the last change
}

func (r *Registry) readPages(ctx context.Context) error {
	for {
		hasMore, err := r.readPage(ctx)
		if err != nil || !hasMore {
			return err
		}
	}
}

// readPage reads and applies one page of new changes. It also rereads the last applied change to detect a restore.
func (r *Registry) readPage(ctx context.Context) (hasMore bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.config.Timeout)
	defer cancel()

	last := r.state.last
	hasLast := last.Number == 0
	var page []decodedChange
	err = r.storage.Read(ctx, changes.Query{From: last.Number, Limit: 1 + changesPerRead, Follows: true}, func(change changes.Change) error {
		if change.Position == last {
			hasLast = true
			return nil
		}
		d, err := decode(change)
		page = append(page, d)
		return err
	})
	switch {
	case err != nil:
		return false, err
	case !hasLast:
		return false, errRestored
	case len(page) == 0:
		return false, nil
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	for _, change := range page {
		r.state.apply(change)
	}
	r.state.settle()
	return len(page) >= changesPerRead, nil
}

// load rebuilds the state from the latest change to each project and key. The old state stays in effect meanwhile.
func (r *Registry) load(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()

	fresh := newState()
	err := r.storage.Read(ctx, changes.Query{Latest: true, Follows: true}, func(change changes.Change) error {
		d, err := decode(change)
		if err == nil {
			fresh.apply(d)
		}
		return err
	})
	if err != nil {
		return err
	}

	old := r.state
	if fresh.last.Number == 0 && old.last.Number > 0 {
		return errEmpty
	}
	fresh.settle()

	r.mu.Lock()
	r.state = fresh
	r.loaded = true
	r.rememberLoss(old)
	r.mu.Unlock()

	if old.last.Number > 0 {
		logLosses(r.config.Logger, old, fresh)
	}
	return nil
}
