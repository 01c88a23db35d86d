package assembly

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/asynclog"
)

func TestClose_EndsSoonAfterTheShutdownTimeout(t *testing.T) {
	const s = time.Second
	for storeTimeout, want := range map[time.Duration]time.Duration{s: 2 * s, 4 * s: 4 * s, 30 * s: 6 * s} {
		testClose(t, storeTimeout, want)
	}
}

func testClose(t *testing.T, storeTimeout, wantLate time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		limit := time.Now().Add(10 * time.Second)
		g := &Gateway{log: slog.New(slog.DiscardHandler), logQueue: new(asynclog.Queue), shutdownEnd: func() time.Time { return limit }}
		g.settings.StoreTimeout = storeTimeout
		thaw := make(chan struct{})
		defer close(thaw)
		frozen := func() error { <-thaw; return nil }

		closedLast := false
		g.onClose(func() error { closedLast = true; return nil })
		g.onClose(frozen) // the store
		g.onClose(frozen) // the records

		if err := g.Close(); err != nil || !closedLast {
			t.Errorf("Close: got last component closed = %v and error %v, want true and no error", closedLast, err)
		}
		if late := time.Since(limit); late < wantLate || late > wantLate+500*time.Millisecond {
			t.Errorf("with a store timeout of %v, Close returned %v after the shutdown deadline, want about %v", storeTimeout, late, wantLate)
		}
	})
}
