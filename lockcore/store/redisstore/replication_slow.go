package redisstore

// Replicas can be too slow for every WAIT and still reach the checkpoints of replicas.lua, which are seconds apart. Their
// state then stays confirming, and every holder would lose its lock. So a gateway also excuses a missing confirmation
// once its own waits have kept failing for longer than it takes to detect a partition as silence. It still waits each
// time, so the first confirmation ends the exception.

import (
	"sync"
	"time"
)

const (
	// maxMissGap is the longest pause between two waits of a streak. In a longer one, the replicas may have caught up.
	maxMissGap = 3 * time.Second

	// slowAfter exceeds maxMissGap plus RESPONDING in replicas.lua, so a stray miss followed by a partition isn't enough.
	slowAfter = 6 * time.Second

	// minConclusiveWait is the shortest wait whose failure indicates lag. Network latency alone can make a shorter one
	// fail every time, and the remedy for that is a longer timeout.
	minConclusiveWait = 500 * time.Millisecond
)

// missStreak tracks consecutive waits that no replica confirmed, although the replicas were responding.
type missStreak struct {
	mu          sync.Mutex
	first, last time.Time // end times of the first and last waits; zero without a streak
}

// add records a wait that failed.
func (m *missStreak) add(began, ended time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if began.Sub(m.last) > maxMissGap {
		m.first = ended
	}
	m.last = ended
}

func (m *missStreak) reset() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.first = time.Time{}
	m.last = time.Time{}
}

// isLong reports whether the streak shows that the replicas are too slow, rather than cut off.
func (m *missStreak) isLong() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.last.Sub(m.first) >= slowAfter
}

// noteWait extends or ends the streak after a pipeline that ended at now, and decides whether to excuse its missing
// confirmation.
func (r *replication) noteWait(c *confirmation, now time.Time) {
	isMiss := c.wait != nil && c.wait.Err() == nil && c.wait.Val() == 0
	if !isMiss || c.waitLimit < minConclusiveWait || r.state() != confirming {
		r.misses.reset()
		return
	}

	r.misses.add(c.began, now)
	c.isExcused = c.replicas.state() == confirming && r.misses.isLong()
}
