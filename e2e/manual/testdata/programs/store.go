package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// memoryStore is a custom store, written as the documentation of package store describes.
type memoryStore struct {
	released func(project uuid.UUID, key string)

	mu       sync.Mutex
	now      func() time.Time
	projects map[uuid.UUID]*projectRecords
	closed   bool
}

type projectRecords struct {
	leases           map[string]lockcore.Lease
	lastFencingToken int64
	windows          map[ratelimit.Counter]ratelimit.Window
}

func newMemoryStore(options store.Options) *memoryStore {
	return &memoryStore{released: options.Released, now: time.Now, projects: map[uuid.UUID]*projectRecords{}}
}

func (s *memoryStore) project(id uuid.UUID) *projectRecords {
	if s.projects[id] == nil {
		s.projects[id] = &projectRecords{leases: map[string]lockcore.Lease{}, windows: map[ratelimit.Counter]ratelimit.Window{}}
	}
	return s.projects[id]
}

func (s *memoryStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return store.Decision{}, fmt.Errorf("%w: the store is closed", store.ErrNotApplied)
	}
	if err := ctx.Err(); err != nil {
		return store.Decision{}, fmt.Errorf("%w: %w", store.ErrNotApplied, err)
	}

	p, now := s.project(charge.Project), s.now()
	before := store.Records{
		Lock:  lockcore.State{Lease: p.leases[command.Key], LastFencingToken: p.lastFencingToken, Leases: p.held(now)},
		Quota: ratelimit.Windows{Project: p.windows[charge.Counter]},
	}
	after, decision := store.Apply(before, charge, command, now)
	p.leases[command.Key] = after.Lock.Lease
	p.lastFencingToken = after.Lock.LastFencingToken
	p.windows[charge.Counter] = after.Quota.Project

	if decision.Quota.Admitted && command.Op == lockcore.List {
		decision.Page = p.list(command, now)
	}
	if decision.Lease.Verdict == lockcore.Released {
		s.released(charge.Project, command.Key)
	}
	return decision, nil
}

func (p *projectRecords) held(now time.Time) (count int64) {
	for _, lease := range p.leases {
		if now.Before(lease.FreeAt()) {
			count++
		}
	}
	return count
}

func (p *projectRecords) list(command lockcore.Command, now time.Time) *store.Page {
	page := &store.Page{}
	for _, key := range slices.Sorted(maps.Keys(p.leases)) {
		result := store.Observe(p.leases[key], now)
		if !result.Held() || !strings.HasPrefix(key, command.Key) || key <= command.After {
			continue
		}
		if len(page.Locks) == command.Limit {
			page.Next = page.Locks[command.Limit-1].Key
			break
		}
		page.Locks = append(page.Locks, store.Lock{Key: key, Result: result})
	}
	return page
}

func (s *memoryStore) FreeAll(_ context.Context, project uuid.UUID) (int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.project(project)
	freed := p.held(s.now())
	clear(p.leases)
	return freed, nil
}

func (s *memoryStore) Ping(ctx context.Context) error { return store.Probe(ctx, s, uuid.Nil) }

func (s *memoryStore) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	return nil
}
