package boltstore

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

func TestWaitQueues_SurviveRestartUntilTheyExpire(t *testing.T) {
	path, charge := filepath.Join(t.TempDir(), "locks.db"), ratelimit.Peek(uuid.New(), ratelimit.Locks)
	s, _ := openWithClock(t, path)
	poll := func(owner uuid.UUID) int64 {
		d, err := s.Decide(t.Context(), charge, lockcore.Command{
			Op: lockcore.Acquire, Key: "key", Owner: owner, TTL: time.Hour,
			Waiter: owner.String()[:8] + "00000000", Poll: lockcore.Poll{Gateway: 1, Left: time.Second},
		})
		if err != nil {
			t.Fatal(err)
		}
		return d.Turn.Ticket
	}
	poll(locktest.Me)
	ticket := poll(locktest.Other)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}

	s, clock := openWithClock(t, path)
	clock.set(locktest.T.Add(time.Minute))
	if got := poll(locktest.Other); got != ticket {
		t.Errorf("ticket %d after the restart, want %d", got, ticket)
	}
	clock.set(locktest.T.Add(3 * time.Minute))
	if err := s.saveLines(); err != nil {
		t.Fatal(err)
	}
	_ = s.update(func(tx *bbolt.Tx) (bool, error) {
		if key, _ := tx.Bucket(linesBucket).Cursor().First(); key != nil || len(s.lines) > 0 {
			t.Error("an expired wait queue is still stored, want it deleted")
		}
		return false, nil
	})
}
