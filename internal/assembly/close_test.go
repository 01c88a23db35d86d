package assembly

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestClose_EndsSoonAfterTheShutdownTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limit := time.Now().Add(10 * time.Second)
		g := &Gateway{log: slog.New(slog.DiscardHandler), shutdownEnd: func() time.Time { return limit }}
		thaw := make(chan struct{})
		defer close(thaw)
		frozen := func() error { <-thaw; return nil }

		closedLast := false
		g.onClose(func() error { closedLast = true; return nil })
		g.onClose(frozen) // the store
		g.onClose(frozen) // the records

		if err := g.Close(); err != nil || !closedLast {
			t.Errorf("the last part was closed: %v; error %v", closedLast, err)
		}
		if late := time.Since(limit); late < 2*time.Second || late > 2500*time.Millisecond {
			t.Errorf("Close returned %v after the limit", late)
		}
	})
}
