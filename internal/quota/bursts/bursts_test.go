package bursts

import (
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
)

var start = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// drain takes tokens until the bucket refuses. It returns how many it took and the wait for the next token.
func drain(s *Set, key Key, now time.Time) (taken int, wait time.Duration) {
	for ; taken < 1000; taken++ {
		if wait, _ = s.Take(key, now); wait > 0 {
			break
		}
	}
	return taken, wait
}

func TestSet_RefillsUpToBucketSize(t *testing.T) {
	var s Set
	key := Key{Size: 3, PerMinute: 30}
	for _, step := range []struct {
		after time.Duration
		taken int
		wait  time.Duration
	}{
		{0, 3, 2 * time.Second},
		{1500 * time.Millisecond, 0, 500 * time.Millisecond},
		{time.Second, 0, 500 * time.Millisecond}, // an earlier time changes nothing
		{5 * time.Second, 2, time.Second},
		{time.Hour, 3, 2 * time.Second},
	} {
		if taken, wait := drain(&s, key, start.Add(step.after)); taken != step.taken || wait != step.wait {
			t.Errorf("after %v: took %d tokens with a wait of %v, want %d and %v", step.after, taken, wait, step.taken, step.wait)
		}
	}
}

func TestSet_ReturnedTokensDoNotOverfill(t *testing.T) {
	var s Set
	key := Key{Size: 2, PerMinute: 1}
	drain(&s, key, start)
	for range 5 {
		s.Return(key)
	}

	if taken, _ := drain(&s, key, start); taken != 2 {
		t.Errorf("took %d tokens after 5 were returned, want the size, 2", taken)
	}
}

func TestSet_NeverRefusesTheSteadyRate(t *testing.T) {
	for _, perMinute := range []int64{1, 7, 1800, 59_999, 1_000_000_000} {
		var s Set
		key := Key{Size: 1, PerMinute: perMinute}
		interval := (time.Minute + time.Duration(perMinute) - 1) / time.Duration(perMinute) // rounded up
		for i := range time.Duration(5000) {
			if wait, _ := s.Take(key, start.Add(i*interval)); wait > 0 {
				t.Fatalf("%d per minute: request %d has to wait %v, want no wait", perMinute, i, wait)
			}
		}
	}
}

func TestSet_KeepsOnlyBucketsInUse(t *testing.T) {
	var s Set
	slow := Key{Size: 1, PerMinute: 1}
	drain(&s, slow, start)
	for range Max - 1 {
		drain(&s, Key{Project: uuid.New(), Size: 1, PerMinute: 60}, start)
	}

	extra := Key{Project: uuid.Max, Size: 1, PerMinute: 60}
	if _, err := s.Take(extra, start); !errors.Is(err, ErrTooMany) {
		t.Errorf("one bucket too many: got error %v, want %v", err, ErrTooMany)
	}

	later := start.Add(2 * time.Second)
	if taken, _ := drain(&s, extra, later); taken != 1 || len(s.buckets) != 2 {
		t.Errorf("after most buckets refilled: took %d tokens with %d buckets, want 1 with 2", taken, len(s.buckets))
	}
	if wait := s.Wait(slow, later); wait.Round(time.Millisecond) != 58*time.Second {
		t.Errorf("the bucket that was still in use has a wait of %v, want 58s", wait)
	}
}
