package server_test

import (
	"testing"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/apptest"
	"github.com/project-locks/gateway/middleware/internal/lockapi"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// fixture is the public listener's app, with lock endpoints backed by a stub store.
type fixture struct {
	*apptest.Fixture
	locks lockapi.Locks
	store *requesttest.Stub
}

func newFixture(t *testing.T, decide func() (store.Decision, error)) *fixture {
	t.Helper()
	s := &requesttest.Stub{Reply: decide}
	f := &fixture{Fixture: apptest.New(t, s), store: s}
	f.locks = lockapi.Locks{Admission: f.Admission, Audit: f.Records.Audit, Queues: lockapi.NewQueues(0)}
	f.locks.AddRoutes(f.App)
	return f
}
