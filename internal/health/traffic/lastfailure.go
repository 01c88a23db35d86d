package traffic

import (
	"sync"
	"sync/atomic"
	"time"
)

// lastFailures remembers the routes whose latest request failed. It's safe for concurrent use.
type lastFailures struct {
	byRoute sync.Map // route name to *atomic.Int64: the Unix time of its last failure, or 0 after a success
}

func (l *lastFailures) note(r *Request) {
	value, hasFailed := l.byRoute.Load(r.Route)
	if !hasFailed && r.ForRoute == Failed {
		value, _ = l.byRoute.LoadOrStore(r.Route, new(atomic.Int64))
	}

	failedAt, _ := value.(*atomic.Int64)
	isSuccess := r.ForRoute == Good && !r.IsErrorStatus
	switch {
	case r.ForRoute == Failed:
		failedAt.Store(time.Now().Unix())
	case isSuccess && hasFailed && failedAt.Load() != 0: // most successes write nothing, so they don't contend
		failedAt.Store(0)
	}
}

// MayBeFailing reports whether a request to a watched route failed within the span, with no success on that route since.
// It has no effect on the votes.
func (m *Monitor) MayBeFailing(span time.Duration) bool {
	since := time.Now().Add(-span).Unix()
	for route, isWatched := range m.watchedRoutes() {
		value, _ := m.lastFailures.byRoute.Load(route)
		if failedAt, ok := value.(*atomic.Int64); ok && isWatched && failedAt.Load() > since {
			return true
		}
	}
	return false
}
