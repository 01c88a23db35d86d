package redisstore

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

var (
	//go:embed lua/merge.lua
	mergeScript string
	//go:embed lua/restore.lua
	restoreScript string

	restoreSource = newScript(clockScript).compose(mergeScript, restoreScript)
	restoreHash   = redis.NewScript(restoreSource).Hash()
)

const (
	restoreBatch = 1000        // most changes in one round trip
	restoreHold  = time.Second // while more batches are to come, the pause is extended to last at least this much longer
)

// These limits bound the memory that releases take in Redis once they are put back. They stay there for two minutes.
const (
	releaseSize        = 250     // bytes of one release, without its lock key
	releasesPercent    = 85      // share of maxmemory from which no more releases are added
	hiddenReleasesSize = 4 << 20 // bytes of all releases, if Redis hides its limit
)

// tally counts the results of restore.lua.
type tally struct {
	sent, restored, conflicts uint64
	omitted                   uint64 // releases for which Redis had no memory
	releaseBytes              int64  // size of the releases that were sent so far
}

// restore puts back the changes that the primary may have lost.
func (w *watcher) restore(server *redis.Client) (err error) {
	e := w.latest.Load()
	changes := w.recovery.ledger.Due(w.addr, e.now)
	slices.SortFunc(changes, byUrgency)

	var t tally
	defer func() {
		w.report(t)
		w.noteOutcome(err, e)
	}()
	defer w.restoring.Store(false)

	for batch := range slices.Chunk(changes, restoreBatch) {
		// Before each further batch, extend the pause, so that no lock is granted while leases are still missing. Stop
		// if yet another epoch has begun.
		if t.sent > 0 {
			w.restoring.Store(true)
			if _, err := w.readEpoch(restoreHold); err != nil {
				return err
			}
			if w.latest.Load().id != e.id {
				return store.ErrRecovering // the next check starts over
			}
		}
		if err := w.putBack(server, e, batch, &t); err != nil {
			return err
		}
	}
	return nil
}

// isolateRefusal wraps the error of a restore in store.ErrIsolated if Redis has only refused one of its commands. That
// must not count as an outage: probes still succeed, so each lock request would open the circuit breaker, and the next
// probe would close it.
func isolateRefusal(err error) error {
	if redis.HasErrorPrefix(err, "NOPERM") || redis.HasErrorPrefix(err, "unknown command") {
		return fmt.Errorf("%w (%w)", err, store.ErrIsolated)
	}
	return err
}

// byUrgency sorts leases before releases, because a missing lease can give its lock a second owner. A missing release
// at worst keeps a lock taken until its lease would have ended. Leases are sorted by project, and releases start with
// the one whose lease would have lasted longest.
func byUrgency(a, b ledger.Due) int {
	switch {
	case a.IsRelease() && b.IsRelease():
		return cmp.Compare(b.Expires, a.Expires)
	case a.IsRelease():
		return 1
	case b.IsRelease():
		return -1
	}
	return bytes.Compare(a.Lock.Project[:], b.Lock.Project[:])
}

// putBack sends changes in one round trip. If a project's slot is moving, its changes stay due in the ledger, so that
// the watcher of the slot's primary tries again.
func (w *watcher) putBack(server *redis.Client, e *epoch, changes []ledger.Due, t *tally) error {
	ctx, cancel := context.WithTimeout(w.ctx, w.recovery.store.timeout)
	defer cancel()
	releasesFit := t.addReleases(ctx, server, changes)

	groups := map[uuid.UUID][]ledger.Due{}
	for _, c := range changes {
		groups[c.Lock.Project] = append(groups[c.Lock.Project], c)
	}

	// Run restore.lua once for each project. It gets the epoch, whether releases fit into memory, and each lock's
	// record.
	pipe := server.Pipeline()
	replies := map[uuid.UUID]*redis.Cmd{}
	pipe.ScriptLoad(ctx, restoreSource)
	for project, group := range groups {
		locks := make([]string, len(group))
		args := []any{e.id, releasesFit}
		for i, c := range group {
			locks[i] = c.Lock.Key
			args = append(args, recordOf(c.Version))
		}
		replies[project] = pipe.EvalSha(ctx, restoreHash, writeKeys(project, locks...), args...)
	}
	_, failed := pipe.Exec(ctx)

	// A reply has the server's time, and the numbers of leases put back, of conflicts, and of releases left out.
	for project, group := range groups {
		switch reply, err := replies[project].Uint64Slice(); {
		case err == nil:
			w.recovery.ledger.Restored(group, e.id, int64(reply[0])) //nolint:gosec // a time in microseconds fits
			t.sent += uint64(len(group))
			t.restored += reply[1]
			t.conflicts += reply[2]
			t.omitted += reply[3]
		case redis.HasErrorPrefix(err, "NOSCRIPT"): // the pipeline's first error says why the script wasn't loaded
			return cmp.Or(failed, err)
		case !isElsewhere(err) && !errors.Is(convertError(err), store.ErrCorrupt): // a damaged project can be skipped, because it gets no locks
			return cmp.Or(replies[project].Err(), failed, err)
		}
	}
	return nil
}

// addReleases adds the size of a batch's releases to t.releaseBytes, and reports whether Redis has memory for them.
func (t *tally) addReleases(ctx context.Context, server *redis.Client, batch []ledger.Due) (fit bool) {
	var size int64
	for _, c := range batch {
		if c.IsRelease() {
			size += releaseSize + int64(len(c.Lock.Key))
		}
	}
	if size == 0 {
		return true
	}

	t.releaseBytes += size
	switch m := memoryOf(server.InfoMap(ctx, "memory").Val()); {
	case m.isUnlimited():
		return true
	case !m.isKnown():
		return t.releaseBytes <= hiddenReleasesSize
	default:
		return size <= m.spare(releasesPercent)
	}
}

// noteOutcome keeps the error of a restore for as long as leases still have to be put back. Of several errors in a row,
// it logs only the first.
func (w *watcher) noteOutcome(err error, e *epoch) {
	if errors.Is(err, store.ErrRecovering) || errors.Is(err, store.ErrGone) || w.ctx.Err() != nil {
		return
	}

	isLease := func(c ledger.Due) bool { return !c.IsRelease() }
	if err == nil || !slices.ContainsFunc(w.recovery.ledger.Due(w.addr, e.now), isLease) {
		w.failure.Store(nil)
		return
	}
	if w.failure.Swap(new(err.Error())) == nil {
		w.log().Error("leases can't be put back into Redis, so their locks can get a second owner: run gateway check", "error", err)
	}
}

// report adds the results of a restore to the store's Recoveries, and logs them.
func (w *watcher) report(t tally) {
	w.recovery.reportRestored(t)
	if t.omitted > 0 {
		w.log().Warn("Redis has too little memory to put back all releases, so a released lock may be held until its lease ends: "+
			"raise maxmemory", "omitted", t.omitted)
	}
	if t.conflicts > 0 {
		w.log().Error("leases were put back into Redis, but some locks had been granted again and may have had two owners",
			"restored", t.restored, "conflicts", t.conflicts)
	} else if t.restored > 0 {
		w.log().Info("leases were put back into Redis", "restored", t.restored, "conflicts", 0)
	}
}
