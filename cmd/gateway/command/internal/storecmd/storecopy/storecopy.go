// Package storecopy copies leases and fencing counters from one store to another for "gateway store copy". The contents
// of both stores must fit in memory.
//
// Nothing is copied if the target has a different lease for one of the locks, the target's clock is more than half a
// second ahead, or a record is corrupt. The command fails if the source's leases change during the copy or if its
// usage, jobs or keys can't be read. Other suspicious conditions only cause a warning.
package storecopy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Totals counts the records that were copied and verified.
type Totals struct{ Leases, Projects int }

// partSize is the number of records per Import call.
const partSize = 1000

// Copy copies all leases and fencing counters, then rereads both stores to verify the result. It copies nothing if the
// target has a different lease for any of the locks. It reports each step to progress.
func Copy(ctx context.Context, from, to backend.Backend, progress io.Writer) (Totals, error) {
	if err := to.Ping(ctx); err != nil { // don't ping the source: it can be copied even if it's full or evicts keys
		return Totals{}, fmt.Errorf("the target isn't ready: %w", err)
	}

	fmt.Fprintln(progress, "reading both stores")
	source, target, err := readBoth(ctx, from, to)
	if err != nil {
		return Totals{}, err
	}

	if err := checkClocks(ctx, from, to); err != nil {
		return Totals{}, err
	}
	if found := conflicts(source, target); len(found) > 0 {
		return Totals{}, fmt.Errorf("nothing was copied because the target has other leases for these locks; "+
			"wait until they end, or choose an empty target:%s", list(found))
	}

	if len(source.Fences) == 0 {
		fmt.Fprintln(progress, "warning: the source has never granted a lease; check that it's the store your gateways use")
	}
	if found := outdated(source, target); len(found) > 0 {
		fmt.Fprintf(progress, "warning: the target has granted newer leases than the source. "+
			"If you have already migrated, this copy may bring back released locks; free only those whose holders have stopped:%s\n", list(found))
	}
	if found := onlyInTarget(source, target); len(found) > 0 {
		fmt.Fprintf(progress, "warning: the target keeps leases that the source doesn't have. "+
			"If the target was used before, these leases may be stale; free only those whose holders have stopped:%s\n", list(found))
	}
	if source.standby {
		fmt.Fprintln(progress, "warning: the source is a standby or replica, which may be missing the latest leases; copy from its primary if you can")
	}

	if err := write(ctx, to, source.Snapshot, progress); err != nil {
		return Totals{}, fmt.Errorf("the copy is incomplete; it's safe to run the command again: %w", err)
	}

	fmt.Fprintln(progress, "verifying")
	return Totals{Leases: len(source.Leases), Projects: len(source.Fences)}, verify(ctx, from, to, source)
}

// checkClocks returns an error if the target would expire leases earlier than their holders expect.
func checkClocks(ctx context.Context, from, to backend.Backend) error {
	targetTime, _, err := clock(ctx, to) // read the target first, so that a slow reply can't make it seem ahead
	if err != nil {
		return fmt.Errorf("reading the target: %w", err)
	}
	sourceTime, _, err := clock(ctx, from)
	if err != nil {
		return fmt.Errorf("reading the source: %w", err)
	}

	if ahead := targetTime.Sub(sourceTime); ahead > lockcore.Grace/2 {
		return fmt.Errorf("the target's clock is %v ahead of the source's, so leases would end early: synchronize the clocks",
			ahead.Round(time.Millisecond))
	}
	return nil
}

// inspector is implemented by stores whose Decide method always writes and therefore fails on a read-only standby.
// Inspect reads the store's time without writing.
type inspector interface {
	Inspect(ctx context.Context) (now time.Time, standby bool, err error)
}

// clock returns a store's current time, even if the store is read-only.
func clock(ctx context.Context, s backend.Backend) (now time.Time, standby bool, err error) {
	if i, ok := store.As[inspector](s); ok {
		return i.Inspect(ctx)
	}
	d, err := s.Decide(ctx, ratelimit.Peek(uuid.Nil, ratelimit.Requests), lockcore.Command{})
	return d.At, false, err
}

// content is a snapshot of a store, with the store's time when it was taken.
type content struct {
	backend.Snapshot
	at      time.Time
	standby bool
}

// read takes a snapshot of a store.
func read(ctx context.Context, s backend.Backend) (c content, err error) {
	if c.Snapshot, err = s.Export(ctx); err != nil {
		return c, err
	}

	for id, lease := range c.Leases { // if the store lost a counter, recover it from the leases' tokens
		c.Fences[id.Project] = max(c.Fences[id.Project], lease.FencingToken)
	}

	c.at, c.standby, err = clock(ctx, s)
	return c, err
}

func readBoth(ctx context.Context, from, to backend.Backend) (source, target content, err error) {
	if source, err = read(ctx, from); err != nil {
		return source, target, fmt.Errorf("reading the source: %w", err)
	}
	if target, err = read(ctx, to); err != nil {
		return source, target, fmt.Errorf("reading the target: %w", err)
	}
	return source, target, nil
}

// write imports a snapshot into the target in batches, printing progress at most once per second.
func write(ctx context.Context, to backend.Backend, all backend.Snapshot, progress io.Writer) error {
	var copied int
	var reported time.Time

	for part := range split(all) {
		if time.Since(reported) >= time.Second {
			fmt.Fprintf(progress, "copying: %d of %d leases\n", copied, len(all.Leases))
			reported = time.Now()
		}

		if err := errors.Join(to.Import(ctx, part), ctx.Err()); err != nil {
			return err
		}
		copied += len(part.Leases)
	}

	return to.Ping(ctx) // waits for the target's replicas, if configured to
}

// split divides a snapshot into batches for Import: counters first, then leases. It groups leases by project to save round trips.
func split(all backend.Snapshot) iter.Seq[backend.Snapshot] {
	byProject := func(a, b backend.LockID) int { return bytes.Compare(a.Project[:], b.Project[:]) }
	return func(yield func(backend.Snapshot) bool) {
		for projects := range slices.Chunk(slices.Collect(maps.Keys(all.Fences)), partSize) {
			part := backend.NewSnapshot()
			for _, project := range projects {
				part.Fences[project] = all.Fences[project]
			}
			if !yield(part) {
				return
			}
		}

		for locks := range slices.Chunk(slices.SortedFunc(maps.Keys(all.Leases), byProject), partSize) {
			part := backend.NewSnapshot()
			for _, id := range locks {
				part.Fences[id.Project] = all.Fences[id.Project]
				part.Leases[id] = all.Leases[id]
			}
			if !yield(part) {
				return
			}
		}
	}
}

// verify checks that the target contains everything that was copied and that the source hasn't changed.
func verify(ctx context.Context, from, to backend.Backend, copied content) error {
	source, target, err := readBoth(ctx, from, to)
	if err != nil {
		return fmt.Errorf("the copy couldn't be verified; run the command again: %w", err)
	}

	if found := append(missing(source, copied), missing(copied, source)...); len(found) > 0 {
		return fmt.Errorf("the source changed during the copy; stop all its gateways and copy to an empty target:%s", list(found))
	}
	if found := missing(copied, target); len(found) > 0 {
		return fmt.Errorf("the target has lost records; check that no gateway uses it and run the command again:%s", list(found))
	}
	return nil
}
