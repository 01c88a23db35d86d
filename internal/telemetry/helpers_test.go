package telemetry

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	dto "github.com/prometheus/client_model/go"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// wantMetrics fails the test unless the named metrics match text, which is in the Prometheus text format.
func wantMetrics(t *testing.T, c prometheus.Collector, text string, names ...string) {
	t.Helper()
	if err := testutil.CollectAndCompare(c, strings.NewReader(text), names...); err != nil {
		t.Error(err)
	}
}

// sampleCount returns the number of observations of a histogram.
func sampleCount(t *testing.T, o prometheus.Observer) uint64 {
	t.Helper()
	var m dto.Metric
	if err := o.(prometheus.Metric).Write(&m); err != nil { //nolint:errcheck // histograms are metrics
		t.Fatal(err)
	}
	return m.GetHistogram().GetSampleCount()
}

// fakeStore returns a fixed decision or error. With an error, only the first health check succeeds.
type fakeStore struct {
	decision store.Decision
	err      error
	pinged   atomic.Bool
}

func (s *fakeStore) Decide(context.Context, ratelimit.Charge, lockcore.Command) (store.Decision, error) {
	return s.decision, s.err
}

func (s *fakeStore) Ping(context.Context) error {
	if s.pinged.Swap(true) {
		return s.err
	}
	return nil
}

func (s *fakeStore) Close() error { return nil }

func newStore(t testing.TB, s store.Store) *Store {
	t.Helper()
	measured := NewStore(failfast.NewCircuitBreaker(s, store.Options{Timeout: time.Hour, Logger: slog.Default()}), nil)
	t.Cleanup(func() { _ = measured.Close() })
	return measured
}

func decide(s store.Store, op lockcore.Op) (store.Decision, error) {
	return s.Decide(context.Background(), ratelimit.Charge{Project: uuid.Nil, Limit: 1}, lockcore.Command{Op: op})
}
