package auditlog

import (
	"context"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
)

const (
	reachInterval = 5 * time.Minute // time between reads; long because some store providers bill for each command
	reachTimeout  = time.Second
)

// ReachMeter measures how far back an Archive goes, for use in metrics.
type ReachMeter struct {
	archive *Archive

	mu       sync.Mutex
	measured time.Time
	reach    map[audit.Class]time.Duration
}

// NewReachMeter returns a ReachMeter.
func NewReachMeter(a *Archive) *ReachMeter { return &ReachMeter{archive: a} }

// Read returns the age of the oldest event in each class as of the last measurement, or 0 for an empty class. It
// returns nil until the history has been read successfully.
func (m *ReachMeter) Read() map[audit.Class]time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.reach != nil && time.Since(m.measured) < reachInterval {
		return m.reach
	}

	oldest, err := m.oldest()
	m.measured = time.Now()
	if err != nil {
		return m.reach // keep the last values; another metric reports the outage
	}

	m.reach = map[audit.Class]time.Duration{}
	for _, kind := range classNames {
		m.reach[kind.class] = 0
		if since, ok := oldest[kind.class]; ok {
			m.reach[kind.class] = time.Since(since)
		}
	}
	return m.reach
}

func (m *ReachMeter) oldest() (map[audit.Class]time.Time, error) {
	if !m.archive.IsShared() {
		return reachOf(m.archive.Recent()), nil
	}
	if err := m.archive.Err(); err != nil {
		return nil, err // don't make a metrics scrape wait for an unavailable history
	}

	ctx, cancel := context.WithTimeout(context.Background(), reachTimeout)
	defer cancel()
	return m.archive.writer.history.Reach(ctx)
}
