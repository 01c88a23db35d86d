package usage

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestMeter_LogsItsSumsIfAWriteHangsAtTheStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &testkit.Log{}
		frozen := frozenStorage{Storage: InMemory()}
		m := Start(Config{Storage: frozen, Logger: slog.New(slog.NewTextHandler(log, nil))})
		m.Add(Request{Time: time.Now(), Project: billing, Caller: ada})
		sleep(writeInterval) // its write begins
		m.Add(Request{Time: time.Now(), Project: shop, Caller: ada})

		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		began := time.Now()
		m.Close(ctx)
		if took := time.Since(began); took > 2*time.Second || log.Count("usage that may be missing") != 2 {
			t.Errorf("Close took %v, and logged:\n%s", took, log)
		}
		sleep(callTimeout)
	})
}

// frozenStorage is like a frozen Redis: a deadline ends a write, but canceling it doesn't.
type frozenStorage struct{ Storage }

func (frozenStorage) Add(ctx context.Context, _ Batch) (int64, error) {
	deadline, _ := ctx.Deadline()
	time.Sleep(time.Until(deadline))
	return 0, errAway
}
