package reload

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/wait"
)

// Source is a reloadable file and the setting that specifies its path.
type Source struct{ Setting, Path string }

// Mounts detects mounted files whose changes are no longer visible; see [IsStaleMount]. It's safe for concurrent use.
type Mounts struct {
	stale   atomic.Pointer[[]Source]
	stop    context.CancelFunc
	polling sync.WaitGroup
}

// WatchMounts polls the current sources until Close is called, and logs each one that becomes stale. If there are no
// sources at the start, it never polls. None can appear later, because only reloading an existing source can add a new
// one.
func WatchMounts(log *slog.Logger, sources func() []Source) *Mounts {
	return watchMounts(log, sources, IsStaleMount)
}

func watchMounts(log *slog.Logger, sources func() []Source, isStale func(path string) bool) *Mounts {
	ctx, stop := context.WithCancel(context.Background())
	m := &Mounts{stop: stop}
	m.stale.Store(new([]Source))
	if len(sources()) == 0 {
		return m
	}

	m.polling.Go(func() {
		var previous []Source
		for wait.Sleep(ctx, interval) {
			found := slices.DeleteFunc(sources(), func(s Source) bool { return !isStale(s.Path) })
			m.confirm(log, previous, found)
			previous = found
		}
	})
	return m
}

// confirm records the sources that were stale in two consecutive polls. One poll isn't enough, because a file can look
// stale for a moment while it's being replaced.
func (m *Mounts) confirm(log *slog.Logger, previous, found []Source) {
	var stale []Source
	for _, source := range found {
		if !slices.Contains(previous, source) {
			continue
		}

		stale = append(stale, source)
		if !slices.Contains(m.Stale(), source) {
			log.Error("a mounted file was replaced, but the gateway can't see the new version: mount its directory instead and restart",
				"setting", source.Setting, "file", source.Path)
		}
	}
	m.stale.Store(&stale)
}

// Stale returns the stale sources. The caller must not modify the result.
func (m *Mounts) Stale() []Source { return *m.stale.Load() }

// Close stops polling.
func (m *Mounts) Close() error {
	m.stop()
	m.polling.Wait()
	return nil
}
