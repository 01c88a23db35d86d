// Package namesettest provides a store's set of names for tests that run in a synctest bubble.
package namesettest

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/nameset"
)

// Storage is a nameset.Storage that can be down or full. Edit its fields with [Storage.Change].
type Storage struct {
	mu             sync.Mutex
	Names          []string
	IsDown, IsFull bool
	Reads          int
}

// InUse implements nameset.Storage.
func (s *Storage) InUse(context.Context) ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.Reads++
	if s.IsDown {
		return nil, errors.New("down")
	}
	return slices.Clone(s.Names), nil
}

// AddInUse implements nameset.Storage.
func (s *Storage) AddInUse(_ context.Context, names ...string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.IsFull {
		return errors.New("full")
	}
	s.Names = slices.Compact(slices.Sorted(slices.Values(append(s.Names, names...))))
	return nil
}

// Change edits the storage, then lets d pass.
func (s *Storage) Change(d time.Duration, edit func()) {
	s.mu.Lock()
	edit()
	s.mu.Unlock()

	time.Sleep(d)
	synctest.Wait()
}

// Follow starts a follower for a gateway that isn't serving yet. It's closed when the test ends.
func (s *Storage) Follow(t *testing.T, subject nameset.Subject) *nameset.Follower {
	isDown := func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.IsDown
	}

	f := nameset.Follow(nameset.Config{
		Storage: s, Subjects: []nameset.Subject{subject}, Timeout: time.Second, IsDown: isDown, Logger: slog.New(slog.DiscardHandler),
	})
	t.Cleanup(func() { _ = f.Close() }) // never fails
	return f
}
