package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// pacedReads wraps a pacer and records when each read starts. Each read takes two seconds.
type pacedReads struct {
	*pacer[string]
	began  time.Time
	starts []time.Duration
}

func newPacedReads() *pacedReads { return &pacedReads{pacer: newPacer[string](), began: time.Now()} }

func (p *pacedReads) ask(ctx context.Context, key string) (string, error) {
	return p.get(ctx, key, func() (string, error) {
		p.starts = append(p.starts, time.Since(p.began)/time.Second)
		time.Sleep(2 * time.Second)
		if key == "broken" {
			return "", errors.New("connection refused")
		}
		return key, nil
	})
}

func (p *pacedReads) wantStarts(t *testing.T, seconds ...time.Duration) {
	t.Helper()
	if !slices.Equal(p.starts, seconds) {
		t.Errorf("the reads began after %d seconds, want %d", p.starts, seconds)
	}
}

func TestPacer_SerializesReadsAndPausesAsLongAsEachTook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPacedReads()
		var pages sync.WaitGroup
		for _, key := range []string{"a", "b", "a", "c", "a"} {
			pages.Go(func() {
				if got, err := p.ask(t.Context(), key); got != key || err != nil {
					t.Errorf("get(%s) = %q, %v; want the key and no error", key, got, err)
				}
			})
		}

		pages.Wait()
		p.wantStarts(t, 0, 4, 8)
	})
}

func TestPacer_CachesResultsForTenSecondsButNotErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPacedReads()
		for _, pause := range []time.Duration{9, 2, 0} {
			_, _ = p.ask(t.Context(), "a")
			time.Sleep(pause * time.Second)
		}
		for range 2 {
			_, _ = p.ask(t.Context(), "broken")
		}
		p.wantStarts(t, 0, 13, 17, 21)

		time.Sleep(reportTTL)
		if n := p.cache.Len(); n != 0 {
			t.Errorf("%d results are still in memory, want none", n)
		}
	})
}

func TestPacer_RefusesReadsThatWaitTooLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPacedReads()
		errs := make([]error, 20)
		var pages sync.WaitGroup
		for i := range errs {
			pages.Go(func() { _, errs[i] = p.ask(t.Context(), fmt.Sprint(i)) })
		}

		pages.Wait()
		if took := time.Since(p.began); took > maxReportWait+2*time.Second || !errors.Is(errors.Join(errs...), errManyReports) {
			t.Errorf("20 pages took %s, and got %v; want the last ones refused after %s", took, errs, maxReportWait)
		}
	})
}
