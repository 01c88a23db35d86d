package usagetest

import (
	"context"
	"crypto/rand"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// FillPastAndPresent records a request and its caller twice: once in a past month and once an hour from now.
func FillPastAndPresent(t *testing.T, s usage.Storage) {
	t.Helper()
	e := Requests(uuid.New(), 1)
	e.Callers = []usage.CallerCounts{user("ada", 1)}
	for _, at := range []time.Time{time.Now().AddDate(0, -2, 0), time.Now().Add(time.Hour)} {
		AddAll(t, s, usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(at), Finest: usage.Hour, Entries: []usage.Entry{e}})
	}
}

// WantAfterEviction calls evict until it has nothing left to remove. It then checks that the units of the remaining
// periods, sorted by name, equal want.
func WantAfterEviction(t *testing.T, s usage.Storage, evict func(context.Context, *slog.Logger) (bool, error), want ...usage.Unit) {
	t.Helper()

	for removed := true; removed; {
		var err error
		if removed, err = evict(t.Context(), slog.New(slog.DiscardHandler)); err != nil {
			t.Fatal(err)
		}
	}

	periods, err := s.Periods(t.Context())
	var left []usage.Unit
	for _, p := range periods {
		left = append(left, p.Unit)
	}
	slices.Sort(left)
	if err != nil || !slices.Equal(left, want) {
		t.Errorf("left: %v, want %v; error %v", left, want, err)
	}
}
