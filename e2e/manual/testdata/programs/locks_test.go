package main

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/project-locks/gateway/gatewaytest"
)

type reportDatabase struct{ fencingToken int64 }

func (db *reportDatabase) SaveReport(_ context.Context, _ string, fencingToken int64) error {
	db.fencingToken = fencingToken
	return nil
}

func TestLocks_WorkGetsAFencingToken(t *testing.T) {
	g := gatewaytest.Start(t)
	t.Setenv("LOCKS_URL", g.URL)
	t.Setenv("LOCKS_KEY", g.Key)
	ctx, db, report := t.Context(), &reportDatabase{}, "a report"

	// fragment: locks.md client.WithLock

	if err != nil || db.fencingToken == 0 {
		t.Errorf("saving a report: got fencing token %d and error %v, want a token", db.fencingToken, err)
	}
}

func TestScheduledJobs_RunOncePerInterval(t *testing.T) {
	// fragment: embedding.md gatewaytest.Start

	ctx, runs := t.Context(), 0
	report := func(context.Context, *locks.Lease) error {
		runs++
		return nil
	}
	for range 2 {
		// fragment: scheduled-jobs.md client.Every

		if err != nil || runs != 1 {
			t.Errorf("scheduling a job: got %+v and error %v after %d runs, want one run", run, err, runs)
		}
	}
}
