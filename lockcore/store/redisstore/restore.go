package redisstore

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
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
	restoreBatch = 1000        // changes in one round trip
	restoreHold  = time.Second // the pause lasts at least this long after each, if more are to come
)

// Limits on the memory of the releases that are put back. They stay in Redis for two minutes.
const (
	releaseSize        = 250     // bytes of one, without its lock key
	releasesPercent    = 85      // share of maxmemory beyond which none are added
	hiddenReleasesSize = 4 << 20 // bytes of all, if Redis hides its limit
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

// byUrgency puts leases first, by project: without them, a lock can get a second owner. Without a release, a lock is at
// worst taken until its lease would have ended, so those that would last longest follow.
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

// putBack sends changes in one round trip. Those of a slot that is moving stay due, so that the
// watcher of its primary tries again.
func (w *watcher) putBack(server *redis.Client, e *epoch, changes []ledger.Due, t *tally) error {
	ctx, cancel := context.WithTimeout(w.ctx, w.recovery.store.timeout)
	defer cancel()
	releasesFit := t.addReleases(ctx, server, changes)

	groups, replies := map[uuid.UUID][]ledger.Due{}, map[uuid.UUID]*redis.Cmd{}
	for _, c := range changes {
		groups[c.Lock.Project] = append(groups[c.Lock.Project], c)
	}

	pipe := server.Pipeline()
	pipe.ScriptLoad(ctx, restoreSource)
	for project, group := range groups {
		locks, args := make([]string, len(group)), []any{e.id, releasesFit}
		for i, c := range group {
			locks[i], args = c.Lock.Key, append(args, recordOf(c.Version))
		}
		replies[project] = pipe.EvalSha(ctx, restoreHash, writeKeys(project, locks...), args...)
	}
	_, failed := pipe.Exec(ctx)

	for project, group := range groups {
		switch reply, err := replies[project].Uint64Slice(); {
		case err == nil:
			w.recovery.ledger.Restored(group, e.id, int64(reply[0])) //nolint:gosec // a time
			t.sent += uint64(len(group))
			t.restored += reply[1]
			t.conflicts += reply[2]
			t.omitted += reply[3]
		case redis.HasErrorPrefix(err, "NOSCRIPT"): // the pipeline's first error says why it wasn't loaded
			return cmp.Or(failed, err)
		case !isElsewhere(err) && !errors.Is(convertError(err), store.ErrCorrupt): // such a project gets no locks
			return cmp.Or(replies[project].Err(), failed, err)
		}
	}
	return nil
}

// addReleases adds the size of a batch's releases, and reports whether Redis has memory for them.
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

// noteOutcome keeps the error of a restore for as long as leases are due. It logs the first of a series.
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
