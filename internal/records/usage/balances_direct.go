package usage

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/wait"
)

const (
	// If a request finds a balance older than this, the balance is read again at once.
	staleAge = writeInterval + time.Second
	// Reads of stale balances are at least this far apart.
	stalePause = 500 * time.Millisecond

	defaultLoadTimeout = 2 * time.Second
	patientLoadTimeout = 2 * callTimeout // a request's read may be queued behind another
	projectsPerRead    = 500
)

var errNotLoaded = errors.New("the project's usage wasn't read in time")

// readQueue collects projects whose balances are then read together. Meter.mu guards it.
type readQueue struct {
	wake     signal
	projects map[uuid.UUID]struct{}
	done     chan struct{} // closed after the attempt to read these projects
}

func (q *readQueue) add(project uuid.UUID) (done <-chan struct{}) {
	if q.projects == nil {
		q.projects = map[uuid.UUID]struct{}{}
		q.done = make(chan struct{})
		q.wake.send()
	}
	q.projects[project] = struct{}{}
	return q.done
}

// keepReading reads the projects of a queue until ctx ends, with a pause after each round.
func (m *Meter) keepReading(ctx context.Context, q *readQueue, pause time.Duration) {
	for q.wake.await(ctx) {
		m.mu.Lock()
		taken := *q
		q.projects = nil
		m.mu.Unlock()

		m.readDirectly(ctx, slices.Collect(maps.Keys(taken.projects)), forRequest)
		close(taken.done)
		wait.Sleep(ctx, pause)
	}
}

// readDirectly reads the balances of some projects. After an error they stay wanted, so the next tick tries again.
func (m *Meter) readDirectly(ctx context.Context, projects []uuid.UUID, why occasion) {
	for some := range slices.Chunk(projects, projectsPerRead) {
		r := m.beginRead(why)
		_, err := m.readBalances(ctx, r, Selection{Periods: []Period{r.day, Month.At(r.began)}, Projects: some}, some)
		m.noteDirectRead(ctx, err)
		if err != nil {
			return
		}
	}
}

// Load makes sure that a project's Balance includes its stored usage, or returns an error. It waits only before the
// first scan has succeeded, for at most Config.LoadTimeout, and not while reads fail.
func (m *Meter) Load(project uuid.UUID) error { return m.load(project, m.config.LoadTimeout) }

// LoadPatiently is Load for a request that would be rejected after an error. It waits long enough for a new gateway to
// connect to a remote server.
func (m *Meter) LoadPatiently(project uuid.UUID) error {
	return m.load(project, max(m.config.LoadTimeout, patientLoadTimeout))
}

func (m *Meter) load(project uuid.UUID, timeout time.Duration) error {
	if m.isScanned.Load() {
		return nil
	}

	done, err := m.askFor(project)
	if done == nil {
		return err
	}

	select {
	case <-done:
	case <-m.stopped:
	case <-time.After(timeout):
		m.slowLoadWarning.Do(func() {
			m.config.Logger.Warn("usage is read too slowly, so quotas may not be enforced until it's loaded; check its server, or raise GATEWAY_STORE_TIMEOUT",
				"waited", timeout.String())
		})
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.balances[project].isLoaded() {
		return nil
	}
	return cmp.Or(m.reads.directErr, errNotLoaded)
}

// askFor queues the first read of a balance. done is nil if there is nothing to wait for.
func (m *Meter) askFor(project uuid.UUID) (done <-chan struct{}, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	switch {
	case m.balances[project].isLoaded():
		return nil, nil
	case m.reads.directErr != nil:
		return nil, m.reads.directErr
	}
	return m.awaited.add(project), nil
}
