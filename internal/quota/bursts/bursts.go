// Package bursts implements the token buckets for the burst limit.
//
// The store enforces a project's per-minute limit, but would let it spend the whole allowance in one second. A bucket
// spreads those requests out. Buckets live in the gateway's memory, so they need no store call and work while the store
// is down. Each gateway allows its own burst; only the store's count is enforced across gateways.
package bursts

import (
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/google/uuid"
)

// Max is the maximum number of buckets in a Set. A bucket with all of its tokens can be discarded, so it doesn't count
// toward the maximum.
const Max = 10_000

// sweepInterval is the minimum time between sweeps for full buckets.
const sweepInterval = time.Second

// ErrTooMany means that a project can't get a bucket because Max buckets are already in use.
var ErrTooMany = errors.New("too many buckets are in use")

// Key identifies a bucket. It includes the limits, so a project whose plan changes immediately gets a new, full bucket.
type Key struct {
	Project   uuid.UUID
	Size      int64 // capacity in tokens; must be positive
	PerMinute int64 // tokens added per minute; must be positive
}

// TimeFor returns how long the bucket takes to gain the given number of tokens, capped at a year to avoid overflow.
func (k Key) TimeFor(tokens float64) time.Duration {
	const year = 365 * 24 * time.Hour
	return time.Duration(min(tokens*float64(time.Minute)/float64(k.PerMinute), float64(year)))
}

// bucket is the state of one bucket. The zero bucket is full.
type bucket struct {
	missing float64 // tokens short of full, as of the last refill
	at      time.Time
}

// refill adds the tokens accrued up to now. Concurrent requests may pass timestamps out of order.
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

// Set holds a gateway's buckets. It's safe for concurrent use, and the zero value is ready to use.
type Set struct {
	mu      sync.Mutex
	buckets map[Key]*bucket
	swept   time.Time
}

// Take takes a token and returns 0. If the bucket is empty, it returns the time until a token is available.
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

// TakeSpare takes a token only if that leaves the bucket at least half full. It reports whether it took one.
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

// Wait returns the time until a token is available, without taking one.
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

// current returns the refilled bucket for key, creating it if necessary. It returns nil if there is no space for a new one.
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

// makeSpace reports whether there is space for another bucket, deleting full buckets if necessary.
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
