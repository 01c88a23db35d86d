package registry

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/wait"
)

// probeInterval is how often to check whether the database has moved. A revocation must take effect within ten seconds,
// and this interval leaves time to reconnect and read it.
const probeInterval = 5 * time.Second

var errOtherRegistry = errors.New("its database now holds a different registry (the first change doesn't match); " +
	"correct the database or GATEWAY_REGISTRY; to use that registry instead, " + blockBeforeRestart)

// positions returns the changes that a query selects, as a set.
func (r *Registry) positions(ctx context.Context, q changes.Query) (map[changes.Position]bool, error) {
	ctx, cancel := context.WithTimeout(ctx, r.config.Timeout)
	defer cancel()

	found := map[changes.Position]bool{}
	err := r.storage.Read(ctx, q, func(change changes.Change) error {
		found[change.Position] = true
		return nil
	})
	return found, err
}

// loadFirst looks up the registry's first change if it isn't already known. Only the reading goroutine may call it.
func (r *Registry) loadFirst(ctx context.Context) error {
	if r.first.Number > 0 || r.state.last.Number == 0 {
		return nil
	}

	has, err := r.positions(ctx, changes.Query{Numbers: []int64{1, r.state.last.Number}, Follows: true})
	if err != nil || !has[r.state.last] { // if the table just changed, the next read handles it
		return err
	}
	for position := range has {
		if position.Number == 1 {
			r.first = position
		}
	}
	return nil
}

// confirmRestore is called when a read doesn't find the state's last change. It reports whether the cause really is a
// restore from a backup. It returns an error if the database server can't commit, is empty or holds a different
// registry. Only the reading goroutine may call it.
func (r *Registry) confirmRestore(ctx context.Context) (isRestored bool, err error) {
	r.storage.Reconnect(changes.Readers)

	// A former primary also lacks recent changes, so it looks like a restored database. Setting Commits tells them
	// apart: a former primary can't commit, because it has no standby left to confirm its writes.
	has, err := r.positions(ctx, changes.Query{Numbers: []int64{1, r.state.last.Number}, Follows: true, Commits: true})
	switch {
	case err != nil:
		return false, fmt.Errorf("its server is missing the last change and can't commit; if it's a former primary, stop it (%w)", err)
	case has[r.state.last]:
		return false, nil
	case len(has) == 0:
		return false, errEmpty
	case r.first.Number > 0 && !has[r.first]:
		return false, errOtherRegistry
	}
	return true, nil
}

// probe periodically checks whether the database has moved to another server, until ctx is done. See
// [ReceiptsConfig.Probes]. It uses its own connection, because reconnecting the follower just to check could move it to
// a former primary.
func (r *Registry) probe(ctx context.Context) {
	for wait.Sleep(ctx, probeInterval) {
		if r.hasNewerServer(ctx) {
			r.storage.Reconnect(changes.Readers)
		}
	}
}

// hasNewerServer reports whether the follower is stuck on an outdated database server. It opens a new connection and
// looks for a change that the follower can't see. The server that has this change must also be able to commit.
func (r *Registry) hasNewerServer(ctx context.Context) bool {
	next := r.Status().Change + 1
	hasNext := func(commits bool) bool {
		found, err := r.positions(ctx, changes.Query{Numbers: []int64{next}, Probes: true, Commits: commits})
		return err == nil && len(found) > 0
	}

	r.storage.Reconnect(changes.Prober)
	if !hasNext(false) || r.CatchUp(ctx) != nil || r.Status().Change >= next {
		return false
	}
	return hasNext(true)
}

// reconnectLagging is called when the writer and the follower disagree about the last change. That means they're
// connected to different database servers. It reconnects whichever is behind and returns the error to report to the
// client.
func (r *Registry) reconnectLagging(appendErr error) error {
	if errors.Is(appendErr, changes.ErrOlder) {
		r.storage.Reconnect(changes.Writer)
	} else {
		r.storage.Reconnect(changes.Readers)
	}
	return notApplied(errors.New("the gateway was reading from one database server and writing to another; it's reconnecting"))
}
