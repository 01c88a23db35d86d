package usage

import (
	"context"
	"testing"
	"time"
)

func wantSpending(t *testing.T, m *Meter, today, thisMonth int64) {
	t.Helper()
	got, result, err := m.ReadSpending(t.Context(), billing, 0, time.Now())
	want := Spending{Today: Amount{Requests: today}, ThisMonth: Amount{Requests: thisMonth}}
	if got != want || err != nil || len(result.CaveatsSinceBegan()) > 0 {
		t.Errorf("ReadSpending: got %+v with caveats %q and error %v, want %+v", got, result.Caveats, err, want)
	}
}

func TestReadSpending_DoesNotFlush(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		admit(m, billing, ada, 1)
		sleep(24*time.Hour + time.Second)
		s.set(func() { s.added = nil })

		admit(m, billing, ada, 2)
		admit(m, shop, ada, 4)
		wantSpending(t, m, 2, 3)
		if len(s.added) > 0 {
			t.Errorf("ReadSpending wrote %+v, want no write", s.added)
		}
	})
}

// distantStorage delays reads and writes.
type distantStorage struct {
	Storage
	readDelay time.Duration
}

func (s distantStorage) Read(ctx context.Context, selection Selection, visit func(Period, Entry)) error {
	time.Sleep(s.readDelay)
	return s.Storage.Read(ctx, selection, visit)
}

func (s distantStorage) Add(ctx context.Context, b Batch) (int64, error) {
	time.Sleep(100 * time.Millisecond)
	return s.Storage.Add(ctx, b)
}

func TestReadSpending_IsExactDuringAWrite(t *testing.T) {
	for name, readDelay := range map[string]time.Duration{"read ends first": 0, "write ends first": 400 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				m := Start(Config{Storage: distantStorage{s, readDelay}, Lists: s.lists})
				defer m.Close(t.Context())

				// Start each read a little later relative to the write.
				var total int64
				for offset := -300 * time.Millisecond; offset < time.Second; offset += 30 * time.Millisecond {
					tick := time.Now().Truncate(writeInterval).Add(2 * writeInterval)
					sleep(time.Until(tick) - time.Second)
					admit(m, billing, ada, 1)
					total++

					sleep(time.Second + offset)
					wantSpending(t, m, total, total)
				}
			})
		})
	}
}
