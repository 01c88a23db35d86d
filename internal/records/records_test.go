package records

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/records/keys"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/wait"
)

// slowLists delays each swap.
type slowLists struct {
	lists.Storage
	delay time.Duration
}

func (s slowLists) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	if !wait.Sleep(ctx, s.delay) {
		return nil, ctx.Err()
	}
	return s.Storage.Swap(ctx, list, perGroup, changes)
}

// fullUsage is a usage storage that rejects every batch.
type fullUsage struct{ usage.Storage }

func (fullUsage) Add(context.Context, usage.Batch) (int64, error) { return 0, errors.New("full") }

// startWithPendingWrites returns Records with three unwritten entries: a request's usage, a key use and a job.
func startWithPendingWrites(rows lists.Storage, totals usage.Storage) *Records {
	log := slog.New(slog.DiscardHandler)
	r := &Records{
		History: auditlog.InMemory(),
		Usage:   usage.Start(usage.Config{Storage: totals, Logger: log}),
		Jobs:    jobs.Watch(jobs.Config{Storage: rows, Log: log, Suspended: func(uuid.UUID) bool { return false }}),
		Keys:    keys.Start(keys.Config{Lists: rows, Logger: log, Short: func() bool { return false }}),
		config:  Config{Logger: log},
		lists:   rows,
		Traffic: traffic.Start(traffic.Config{Lists: rows, Routes: func() []policy.Route { return nil }}),
	}
	r.JoinFleet(func() fleet.Gateway { return fleet.Gateway{Name: "a"} }, nil)
	synctest.Wait()

	project := uuid.New()
	r.Usage.Add(usage.Request{Time: time.Now(), Project: project})
	r.Keys.Note(auth.Principal{Kind: auth.ServiceRole, Project: project, KeyID: "worker"}, false, time.Now())
	r.Jobs.Note(jobs.News{Project: project, Name: "report", At: time.Now(), Overdue: time.Hour})
	return r
}

func TestClose_AllowsASlowStoreTheFullStoreTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stored := slowLists{lists.InMemory(), LastWriteTime + time.Second}
		r := startWithPendingWrites(stored, usage.InMemory())
		r.config.StoreTimeout = 2 * LastWriteTime
		r.Close(time.Now()) // requests have used up the shutdown timeout

		if rows, err := stored.Rows(t.Context(), "gateways", ""); err != nil || len(rows) != 0 {
			t.Errorf("after Close, the list of gateways has %d rows, want none; error: %v", len(rows), err)
		}
	})
}

func TestClose_UpdatesTheLists(t *testing.T) {
	for name, c := range map[string]struct {
		delay  time.Duration
		totals usage.Storage
	}{
		"in a slow store": {LastWriteTime + time.Second, usage.InMemory()},
		"after writing usage takes the whole timeout": {time.Millisecond, fullUsage{usage.InMemory()}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				stored := slowLists{lists.InMemory(), c.delay}
				startWithPendingWrites(stored, c.totals).Close(time.Now().Add(time.Minute))

				for list, want := range map[string]int{"jobs": 1, "keys": 1, "gateways": 0} {
					if rows, err := stored.Rows(t.Context(), list, ""); err != nil || len(rows) != want {
						t.Errorf("after Close, the list of %s has %d rows, want %d; error: %v", list, len(rows), want, err)
					}
				}
			})
		})
	}
}
