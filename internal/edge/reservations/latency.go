package reservations

import (
	"log/slog"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
)

const (
	firstSuspension   = 3 * time.Second // doubles while the slowness keeps returning
	longestSuspension = 30 * time.Second

	// memory is how long a suspension or a lapse is remembered, and how long a store has to be slow until that counts as its
	// new distance.
	memory = 2 * time.Minute
)

// speeds has the speed of each part of a store. Otherwise the fast calls to other shards would hide a slow one.
type speeds struct {
	split   store.Split // nil if the store has only one part
	options store.Options

	mu    sync.Mutex
	parts map[store.Store]*speed
}

func newSpeeds(opened store.Store, o store.Options) *speeds {
	split, _ := opened.(store.Split)
	return &speeds{split: split, options: o, parts: map[store.Store]*speed{}}
}

// of returns the speed of the part that has a project. It returns nil if all is nil.
func (all *speeds) of(project uuid.UUID) *speed {
	if all == nil {
		return nil
	}

	var part store.Store
	if all.split != nil {
		part = all.split.Part(project)
	}

	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.parts[part]
	if s == nil {
		s = &speed{margin: all.options.Timeout / 16, log: all.options.Logger}
		all.parts[part] = s
	}
	return s
}

// IsSuspended reports whether a project's totals are suspended now.
func (k *Keeper) IsSuspended(project uuid.UUID) bool {
	return k.speeds.of(project).isSuspended(time.Now())
}

// HasSuspended reports whether totals are suspended, or were in the last two minutes.
func (k *Keeper) HasSuspended() bool {
	if k.speeds == nil {
		return false
	}

	k.speeds.mu.Lock()
	defer k.speeds.mu.Unlock()
	for _, s := range k.speeds.parts {
		if s.isSuspended(time.Now().Add(-memory)) {
			return true
		}
	}
	return false
}

// speed notices when a store has become slow. A nil speed never does.
type speed struct {
	margin time.Duration // what a call may take beyond five times the fastest one
	log    *slog.Logger

	mu         sync.Mutex
	fastest    time.Duration // stands for the store's distance
	isMeasured bool          // false until a call has succeeded
	slowSince  time.Time     // end of the first call in an unbroken series of slow ones; zero after a fast call

	suspension     time.Duration // length of the last one
	suspendedUntil time.Time
}

func (s *speed) isSuspended(now time.Time) bool {
	if s == nil {
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return now.Before(s.suspendedUntil)
}

// note takes the result of a call with totals that has just returned.
func (s *speed) note(sent time.Time, err error) {
	if s == nil {
		return
	}

	took := time.Since(sent)
	if suspension := s.update(sent, took, err == nil); suspension > 0 {
		s.log.Warn("the store is slow: to protect the locks, this gateway decides about small quotas, concurrent requests and "+
			"token buckets of credits by itself for a while; GATEWAY_RATE_LIMIT_STORE would avoid that",
			"suspended_for", suspension.String(), "call_took", took.Round(time.Millisecond).String())
	}
}

// update returns the length of the suspension that a call begins, or 0.
func (s *speed) update(sent time.Time, took time.Duration, succeeded bool) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := sent.Add(took)
	hasMoved := !s.slowSince.IsZero() && now.Sub(s.slowSince) >= memory // a failover can change the store's distance
	isFastest := !s.isMeasured || hasMoved || took < s.fastest
	if succeeded && isFastest {
		s.fastest = took
		s.isMeasured = true
	}

	// One stall delays all calls that are under way. So the store is slow only if a call that was sent after that is slow too.
	isSlow := took > 5*s.fastest+s.margin
	switch {
	case !isSlow && !succeeded: // a refusal by the circuit breaker says nothing about the store's speed
	case !isSlow:
		s.slowSince = time.Time{}
	case s.slowSince.IsZero():
		s.slowSince = now
	case !sent.Before(s.slowSince) && !sent.Before(s.suspendedUntil):
		return s.suspend(now)
	}
	return 0
}

func (s *speed) suspend(now time.Time) time.Duration {
	s.suspension = min(2*s.suspension, longestSuspension)
	if now.Sub(s.suspendedUntil) > memory {
		s.suspension = firstSuspension
	}

	s.suspendedUntil = now.Add(s.suspension)
	return s.suspension
}
