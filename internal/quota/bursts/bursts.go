// Package bursts has the token buckets for the limit burst.
//
// The store counts a project's minute, but lets it spend all of that in one second. A bucket spreads those requests out.
// It's in the memory of one gateway, so it costs no call to the store, and works while the store is down. Each gateway
// allows its own burst, and only the store's count holds across all of them.
package bursts

import (
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/google/uuid"
)

// Max is how many buckets a Set keeps. A full bucket is the same as none, so only the others count.
const Max = 10_000

// sweepInterval is the shortest time between two searches for full buckets.
const sweepInterval = time.Second

// ErrTooMany means that a project has no bucket, because Max others are in use.
var ErrTooMany = errors.New("too many buckets are in use")

// Key names a bucket. It includes the limits, so a project whose plan changes gets a new, full bucket at once.
type Key struct {
	Project   uuid.UUID
	Size      int64 // number of tokens in the full bucket; above 0
	PerMinute int64 // tokens that are added in a minute; above 0
}

// TimeFor returns how long the bucket needs to gain so many tokens. It's at most a year, so that it can't overflow.
func (k Key) TimeFor(tokens float64) time.Duration {
	const year = 365 * 24 * time.Hour
	return time.Duration(min(tokens*float64(time.Minute)/float64(k.PerMinute), float64(year)))
}

// bucket is the state of one bucket. The zero bucket is full.
type bucket struct {
	missing float64 // tokens that it lacked at that time
	at      time.Time
}

// refill adds the tokens up to now. Simultaneous requests may bring their times out of order.
func (b *bucket) refill(key Key, now time.Time) {
	if elapsed := now.Sub(b.at); elapsed > 0 {
		b.missing = max(0, b.missing-float64(elapsed)*float64(key.PerMinute)/float64(time.Minute))
		b.at = now
	}
}

// wait returns the time until the bucket has a whole token, or 0 if it has one.
func (b *bucket) wait(key Key) time.Duration {
	return key.TimeFor(max(0, b.missing+1-float64(key.Size)))
}

// Set has the buckets of one gateway. It's safe for concurrent use, and the zero value is ready.
type Set struct {
	mu      sync.Mutex
	buckets map[Key]*bucket
	swept   time.Time
}

// Take takes a token, and returns 0. If the bucket has none, it returns the time until it will.
func (s *Set) Take(key Key, now time.Time) (wait time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	b := s.current(key, now)
	if b == nil {
		return 0, ErrTooMany
	}
	if wait = b.wait(key); wait == 0 {
		b.missing++
	}
	return wait, nil
}

// TakeSpare takes a token only if that leaves the bucket at least half full, and reports whether it has.
func (s *Set) TakeSpare(key Key, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	b := s.current(key, now)
	if b == nil || b.missing+1 > float64(key.Size)/2 {
		return false
	}
	b.missing++
	return true
}

// Return gives back a token that was taken.
func (s *Set) Return(key Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b := s.buckets[key]; b != nil {
		b.missing = max(0, b.missing-1)
	}
}

// Wait is like Take, but takes nothing.
func (s *Set) Wait(key Key, now time.Time) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	b := s.buckets[key]
	if b == nil {
		return 0
	}
	b.refill(key, now)
	return b.wait(key)
}

// current returns a bucket as it is now. It creates a missing one, or returns nil if there is no space for it.
func (s *Set) current(key Key, now time.Time) *bucket {
	b := s.buckets[key]
	if b == nil {
		if !s.makeSpace(now) {
			return nil
		}
		b = &bucket{}
		s.buckets[key] = b
	}

	b.refill(key, now)
	return b
}

// makeSpace reports whether another bucket fits. If necessary, it deletes those that are full again.
func (s *Set) makeSpace(now time.Time) bool {
	if s.buckets == nil {
		s.buckets = map[Key]*bucket{}
	}

	if len(s.buckets) >= Max && now.Sub(s.swept) >= sweepInterval {
		s.swept = now
		maps.DeleteFunc(s.buckets, func(key Key, b *bucket) bool {
			b.refill(key, now)
			return b.missing == 0
		})
	}
	return len(s.buckets) < Max
}
