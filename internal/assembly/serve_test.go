package assembly

import (
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/ratelimit"
)

func TestShutdown_KeepsPortOpenIfLeaseWasGrantedOrRenewedInLastMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Gateway{
			settings: configs.Settings{StoreTimeout: time.Second}, log: slog.New(slog.DiscardHandler), metrics: prometheus.NewRegistry(),
		}
		if err := g.openStore(boltstore.At(filepath.Join(t.TempDir(), "locks.db"))); err != nil {
			t.Fatal(err)
		}
		defer g.store.Close() //nolint:errcheck // a temporary file

		charge := ratelimit.Charge{Project: uuid.New(), Counter: ratelimit.Locks, Limit: 10}
		owner := uuid.New()
		for _, op := range []lockcore.Op{lockcore.Acquire, lockcore.Renew} {
			if _, err := g.store.Decide(t.Context(), charge, lockcore.Command{Op: op, Key: "a", Owner: owner, TTL: time.Hour}); err != nil {
				t.Fatal(err)
			}

			time.Sleep(59 * time.Second)
			if !g.hasHolders() {
				t.Errorf("59 seconds after %v, a shutdown would close the port immediately, want it kept open", op)
			}
			time.Sleep(2 * time.Second)
			if g.hasHolders() {
				t.Errorf("61 seconds after %v, a shutdown would keep the port open, want it closed immediately", op)
			}
		}
	})
}
