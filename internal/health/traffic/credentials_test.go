package traffic

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// countedLists counts writes and can simulate an outage for reads.
type countedLists struct {
	lists.Storage
	writes atomic.Int64
	isDown atomic.Bool
}

func (l *countedLists) Get(ctx context.Context, list string, keys []lists.Key) ([][]byte, error) {
	if l.isDown.Load() {
		return nil, errors.New("connection refused")
	}
	return l.Storage.Get(ctx, list, keys)
}

func (l *countedLists) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	l.writes.Add(1)
	return l.Storage.Swap(ctx, list, perGroup, changes)
}

func startOn(t *testing.T, storage lists.Storage) *Monitor {
	return startWithRoutes(t, storage, func() []policy.Route { return nil })
}

func startWithRoutes(t *testing.T, storage lists.Storage, routes func() []policy.Route) *Monitor {
	m := Start(Config{Lists: storage, Routes: routes, IsBlocked: func(uuid.UUID) bool { return false }, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { m.Close(context.Background()) })
	synctest.Wait()
	return m
}

func admit(m *Monitor, project uuid.UUID, credential string) {
	m.Note(&Request{Project: project, Credential: []byte(credential), ForAdmission: Good})
}

func wantOwner(t *testing.T, m *Monitor, when, credential string, want uuid.UUID) {
	t.Helper()
	if got := m.Owner([]byte(credential)); got != want {
		t.Errorf("%s: the owner of %q is %v, want %v", when, credential, got, want)
	}
}

func TestCredentials_AreForgottenTwoDaysAfterTheirLastUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, project := lists.InMemory(), uuid.New()
		m := startOn(t, storage)
		admit(m, project, "once")
		admit(m, project, "daily")
		for range 2 {
			time.Sleep(24*time.Hour + time.Minute)
			admit(m, project, "daily")
		}

		// Start a second gateway without closing the first, as if the first had been killed.
		time.Sleep(time.Minute)
		for name, m := range map[string]*Monitor{"in memory": m, "saved": startOn(t, storage)} {
			wantOwner(t, m, name, "once", uuid.Nil)
			wantOwner(t, m, name, "daily", project)
		}
	})
}

func TestCredentials_AreCappedPerProjectButKeepBusyKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, project := &countedLists{Storage: lists.InMemory()}, uuid.New()
		m := startOn(t, storage)
		for second := range 600 {
			admit(m, project, "service key")
			admit(m, project, fmt.Sprint("user ", second))
			time.Sleep(time.Second)
		}

		wantOwner(t, m, "after 600 users", "service key", project)
		if remembered, writes := len(m.customers.snapshot()), storage.writes.Load(); remembered != credentialsPerProject || writes > 10 {
			t.Errorf("after 600 users in ten minutes: %d credentials and %d writes, want 100 credentials and at most 10 writes", remembered, writes)
		}
	})
}

func TestCredentials_EveryProjectKeepsAGuaranteedMinimum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, early, late := lists.InMemory(), uuid.New(), uuid.New()
		m := startOn(t, storage)
		admit(m, early, "early key")
		time.Sleep(2 * interval)

		for range softCredentialLimit / credentialsPerProject {
			project := uuid.New()
			for user := range 2 * credentialsPerProject {
				admit(m, project, fmt.Sprint(project, user))
			}
		}
		for user := range credentialsPerProject {
			admit(m, late, fmt.Sprint("late ", user))
		}
		if got, want := len(m.customers.snapshot()), softCredentialLimit+guaranteedCredentials; got != want {
			t.Errorf("after 20,000 users: got %d credentials, want %d", got, want)
		}

		time.Sleep(minSaveInterval + interval)
		wantOwner(t, startOn(t, storage), "after a restart", "early key", early)

		time.Sleep(credentialTTL)
		if got := m.customers.credentialCount.Load(); got != 0 {
			t.Errorf("after two days: %d credentials still count towards the limit, want none", got)
		}
	})
}

func TestCredentials_AreMergedAcrossGatewaysUpToTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, early, late := lists.InMemory(), uuid.New(), uuid.New()
		a, b := startOn(t, storage), startOn(t, storage)
		admit(a, early, "oldest")
		time.Sleep(2 * interval)
		for i := range maxSaved - 1 {
			admit(a, uuid.New(), fmt.Sprint(i))
		}
		admit(b, late, "newest")
		a.Close(t.Context())
		b.Close(t.Context())

		next := startOn(t, storage)
		wantOwner(t, next, "after a restart", "newest", late)
		wantOwner(t, next, "after a restart", "oldest", uuid.Nil)
		if got := len(next.customers.snapshot()); got != maxSaved {
			t.Errorf("after a restart: got %d credentials, want %d", got, maxSaved)
		}
	})
}

func TestCredentials_AreReadOnceTheStoreIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		storage, project := &countedLists{Storage: lists.InMemory()}, uuid.New()
		if err := storage.Put(t.Context(), list, lists.Row{Key: savedRow, Value: []byte(`{"damaged`)}); err != nil {
			t.Fatal(err)
		}
		first := startOn(t, storage)
		admit(first, project, "key")
		first.Close(t.Context())

		storage.isDown.Store(true)
		next := startOn(t, storage)
		storage.isDown.Store(false)
		time.Sleep(2 * interval)
		wantOwner(t, next, "after the outage", "key", project)
	})
}
