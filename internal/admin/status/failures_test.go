package status

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/audit/report"
)

func TestFailures_CacheTimeScalesWithReadTime(t *testing.T) {
	for _, c := range []struct {
		took, kept time.Duration
		err        error
	}{
		{time.Millisecond, 10 * time.Second, nil},
		{400 * time.Millisecond, 20 * time.Second, nil},
		{3 * time.Second, time.Minute, errors.New("timeout")},
	} {
		synctest.Test(t, func(t *testing.T) {
			reads := 0
			f := NewFailures(func(context.Context) (report.FailureSummary, error) {
				reads++
				time.Sleep(c.took)
				return report.FailureSummary{}, c.err
			})

			for i, pause := range []time.Duration{0, c.kept - time.Millisecond, time.Millisecond} {
				time.Sleep(pause)
				f.Summary(t.Context())
				if want := max(1, i); reads != want {
					t.Errorf("a read takes %s: after call %d, there were %d reads, want %d", c.took, i+1, reads, want)
				}
			}
		})
	}
}

func TestFailures_CallersShareOneRead(t *testing.T) {
	reads := 0
	f := NewFailures(func(ctx context.Context) (report.FailureSummary, error) {
		reads++
		runtime.Gosched() // lets the other callers arrive
		if ctx.Err() != nil {
			return report.FailureSummary{}, ctx.Err()
		}
		return report.FailureSummary{Sentence: "Some failed."}, nil
	})

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() { f.Summary(canceled) })
	}
	callers.Wait()

	if got := f.Summary(t.Context()).Sentence; got != "Some failed." || reads != 1 {
		t.Errorf("after 8 canceled calls: got %q from %d reads, want the sentence from 1 read", got, reads)
	}
}
