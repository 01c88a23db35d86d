package requesttest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Disk is a log file whose disk may be full.
type Disk struct{ Full atomic.Bool }

func (d *Disk) Write(p []byte) (int, error) {
	if d.Full.Load() {
		return 0, errors.New("disk full")
	}
	return len(p), nil
}

// Stub is a store that returns what a test wants, and records the commands.
type Stub struct {
	Reply func() (store.Decision, error)

	mu       sync.Mutex // requests on several connections can arrive at once
	Commands []lockcore.Command
}

// Decide implements store.Store.
func (s *Stub) Decide(_ context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	s.Commands = append(s.Commands, command)
	s.mu.Unlock()

	d, err := s.Reply()
	if err == nil && d.Quota == (ratelimit.Result{}) {
		d.Quota = ratelimit.NewResult(true, charge.Limit, 1, d.At)
	}
	return d, err
}

// Ping implements store.Store.
func (s *Stub) Ping(context.Context) error { return nil }

// Close implements store.Store.
func (s *Stub) Close() error { return nil }

// Released returns the store's decision for a successful force release.
func Released() (store.Decision, error) {
	return store.Decision{At: time.Now(), Lease: lockcore.Result{Verdict: lockcore.Released}}, nil
}
