package traffic

import (
	"sync"
	"sync/atomic"
	"time"
)

// lastFailures remembers the routes whose latest request failed. It's safe for concurrent use.
type lastFailures struct {
	byRoute sync.Map // route name to *atomic.Int64: the time of its last failure in Unix nanoseconds, or 0 after a success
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
		failedAt.Store(time.Now().UnixNano())
	case isSuccess && hasFailed && failedAt.Load() != 0: // most successes write nothing, so they don't contend
		failedAt.Store(0)
	}
}

// Unrecovered returns the watched route that failed most recently and hasn't succeeded since, and when it failed. If no
// such route failed within span, it returns the zero time. It doesn't change which routes count as failing.
func (m *Monitor) Unrecovered(span time.Duration) (displayName string, at time.Time) {
	for route, isWatched := range m.watchedRoutes() {
		value, _ := m.lastFailures.byRoute.Load(route)
		if failedAt, ok := value.(*atomic.Int64); ok && isWatched {
			if when := time.Unix(0, failedAt.Load()); when.After(at) && time.Since(when) < span {
				displayName = failingRoute{name: route}.target()
				at = when
			}
		}
	}
	return displayName, at
}
