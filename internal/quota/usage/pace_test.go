package usage

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
)

// slowStorage adds only a few entries at a time, as Redis does, and takes a millisecond per call.
type slowStorage struct {
	Storage
	offered, added atomic.Int64 // entries passed to Add, and entries stored
}

const slowBatchSize = 10

func (s *slowStorage) Add(ctx context.Context, b Batch) (int64, error) {
	s.offered.Add(int64(len(b.Entries)))
	b.Entries = b.Entries[:min(len(b.Entries), slowBatchSize)]
	time.Sleep(time.Millisecond)
	s.added.Add(int64(len(b.Entries)))
	return s.Storage.Add(ctx, b)
}

func startWithProjects(t *testing.T, projects int) (*Meter, *slowStorage) {
	storage := &slowStorage{Storage: InMemory()}
	m := Start(Config{Storage: storage})
	t.Cleanup(func() { m.Close(context.WithoutCancel(t.Context())) })
	for range projects {
		m.Add(Request{Time: time.Now(), Project: uuid.New(), Caller: ada})
	}
	return m, storage
}

func TestMeter_PausesBetweenBatchesForAtMostASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const projects = 10_000 // a second of work
		_, storage := startWithProjects(t, projects)

		sleep(writeInterval + 300*time.Millisecond)
		if added := storage.added.Load(); added < 900 || added > 1100 {
			t.Errorf("after 300 ms, %d entries are written, want about 1,000 (writing for a third of the time)", added)
		}

		sleep(1750 * time.Millisecond)
		if added := storage.added.Load(); added != projects {
			t.Errorf("after a second of work and one of pauses, %d entries are written, want all %d", added, projects)
		}
	})
}

func TestMeter_FlushAvoidsPausesAndOversizedBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const projects = 5000
		m, storage := startWithProjects(t, projects)

		began := time.Now()
		if err := m.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}

		if took, want := time.Since(began), projects/slowBatchSize*time.Millisecond; took != want {
			t.Errorf("the flush took %v, want only the storage's %v", took, want)
		}
		if offered := storage.offered.Load(); offered > 3*projects {
			t.Errorf("the batches had %d entries, want at most three times the %d that were written", offered, projects)
		}
	})
}
