package storecopy_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/storecmd/storecopy"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit/bolttest"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var project = uuid.New()

// testStore is a local store into which tests can inject faults.
type testStore struct {
	backend.Backend
	t            *testing.T
	ahead        time.Duration
	beforeImport func(backend.Snapshot) error
}

func newStore(t *testing.T) *testStore {
	s, err := bolttest.Open(filepath.Join(t.TempDir(), "locks.db"), func(uuid.UUID, string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return &testStore{Backend: s, t: t, beforeImport: func(backend.Snapshot) error { return nil }}
}

func (s *testStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	d, err := s.Backend.Decide(ctx, charge, command)
	d.At = d.At.Add(s.ahead)
	return d, err
}

func (s *testStore) Import(ctx context.Context, part backend.Snapshot) error {
	if err := s.beforeImport(part); err != nil {
		return err
	}
	return s.Backend.Import(ctx, part)
}

func (s *testStore) do(op lockcore.Op, key string) {
	command := lockcore.Command{Op: op, Key: key, Owner: locktest.Me, TTL: time.Hour, Holder: "cron-3"}
	if _, err := s.Decide(s.t.Context(), ratelimit.Charge{Project: project}, command); err != nil {
		s.t.Fatal(err)
	}
}

func (s *testStore) content() backend.Snapshot {
	all, err := s.Export(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return all
}

func TestCopy_CanBeRepeatedAfterAFailure(t *testing.T) {
	from, to, want := newStore(t), newStore(t), backend.NewSnapshot()
	for i := range 1500 { // enough that leases and fencing counters each take several imports
		want.Fences[uuid.New()], want.Fences[project] = int64(i+1), 7
		want.Leases[backend.LockID{Project: project, Key: strconv.Itoa(i)}] = locktest.Held(locktest.T)
	}
	if err := from.Import(t.Context(), want); err != nil {
		t.Fatal(err)
	}
	imports := 0
	to.beforeImport = func(backend.Snapshot) error {
		if imports++; imports == 4 {
			return store.ErrFull
		}
		return nil
	}
	if _, err := storecopy.Copy(t.Context(), from, to, io.Discard); !errors.Is(err, store.ErrFull) {
		t.Fatalf("copying to a full store: got error %v, want %v", err, store.ErrFull)
	}
	for range 2 {
		if totals, err := storecopy.Copy(t.Context(), from, to, io.Discard); err != nil || totals != (storecopy.Totals{Leases: 1500, Projects: 1501}) {
			t.Fatalf("repeating the copy: got %+v, %v; want 1500 leases and 1501 projects", totals, err)
		}
		if got := to.content(); !maps.Equal(got.Leases, want.Leases) || !maps.Equal(got.Fences, want.Fences) {
			t.Fatal("the target differs from the source")
		}
	}
}

func TestCopy_ExplainsWhyItFailed(t *testing.T) {
	during := func(to *testStore, do func(backend.Snapshot)) {
		to.beforeImport = func(part backend.Snapshot) error {
			do(part)
			return nil
		}
	}
	for name, c := range map[string]struct {
		prepare func(from, to *testStore)
		want    string
		leases  int // leases in the target after the copy
	}{
		"another lease": {func(_, to *testStore) { to.do(lockcore.Acquire, "a") }, `lock "a", held by "cron-3"`, 1},
		"clock ahead":   {func(_, to *testStore) { to.ahead = time.Hour }, "synchronize the clocks", 0},
		"acquire during the copy": {
			func(from, to *testStore) { during(to, func(backend.Snapshot) { from.do(lockcore.Acquire, "c") }) }, "the source changed", 2,
		},
		"release during the copy": {
			func(from, to *testStore) { during(to, func(backend.Snapshot) { from.do(lockcore.Release, "a") }) }, "the source changed", 2,
		},
		"lost leases":   {func(_, to *testStore) { during(to, func(s backend.Snapshot) { clear(s.Leases) }) }, "has lost records", 0},
		"lost counters": {func(_, to *testStore) { during(to, func(s backend.Snapshot) { clear(s.Fences) }) }, "fencing counter", 2},
	} {
		from, to := newStore(t), newStore(t)
		from.do(lockcore.Acquire, "a")
		from.do(lockcore.Acquire, "b")
		from.do(lockcore.Acquire, "done")
		from.do(lockcore.Release, "done")
		c.prepare(from, to)
		_, err := storecopy.Copy(t.Context(), from, to, io.Discard)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), locktest.Me.String()) {
			t.Errorf("%s: got error %v, want %q and no lock token", name, err, c.want)
		}
		if got := len(to.content().Leases); got != c.leases {
			t.Errorf("%s: the target has %d leases, want %d", name, got, c.leases)
		}
	}
}

func TestCopy_WarnsIfTheTargetIsNewer(t *testing.T) {
	from, to := newStore(t), newStore(t)
	from.do(lockcore.Acquire, "old")
	to.do(lockcore.Acquire, "new")
	var progress strings.Builder
	_, err := storecopy.Copy(t.Context(), from, to, &progress)
	if err != nil || !strings.Contains(progress.String(), `lock "old"`) || len(to.content().Leases) != 2 {
		t.Errorf("copying to a newer store: got error %v and output %q, want both leases and a warning", err, &progress)
	}

	// The copy can't tell whether a listed lock is still held.
	const advice = "free only those whose holders have stopped"
	if got := strings.Count(progress.String(), advice); got != 2 {
		t.Errorf("copying: got %q, want %q for the source's lock and for the target's", &progress, advice)
	}
}

func TestCopy_WarnsOfAnUnusedSource(t *testing.T) {
	var progress strings.Builder
	if _, err := storecopy.Copy(t.Context(), newStore(t), newStore(t), &progress); err != nil || !strings.Contains(progress.String(), "never granted") {
		t.Errorf("copying an unused store: got error %v and output %q, want a warning", err, &progress)
	}
}

func TestCopy_WarnsAboutReleasedLocksWhenCopyingBack(t *testing.T) {
	old, current := newStore(t), newStore(t)
	old.do(lockcore.Acquire, "released")
	old.do(lockcore.Acquire, "held")
	var there, back strings.Builder
	_, err := storecopy.Copy(t.Context(), old, current, &there)
	current.do(lockcore.Release, "released")
	if _, backErr := storecopy.Copy(t.Context(), current, old, &back); errors.Join(err, backErr) != nil {
		t.Fatal(err, backErr)
	}
	if strings.Contains(there.String(), "warning") || !strings.Contains(back.String(), `lock "released", held by "cron-3"`) || strings.Contains(back.String(), `"held"`) {
		t.Errorf("first copy printed: %s\ncopy back printed: %s\nwant a warning only from the copy back, and only about the released lock", &there, &back)
	}
}
