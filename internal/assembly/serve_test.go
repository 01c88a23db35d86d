package assembly

import (
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/ratelimit"
)

func TestShutdown_ExpectsHoldersForAMinuteAfterAGrantOrRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))(store.Options{Timeout: time.Second, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // a temporary file

		g := &Gateway{opened: s}
		charge := ratelimit.Charge{Project: uuid.New(), Counter: ratelimit.Locks, Limit: 10}
		owner := uuid.New()
		for _, op := range []lockcore.Op{lockcore.Acquire, lockcore.Renew} {
			if _, err := s.Decide(t.Context(), charge, lockcore.Command{Op: op, Key: "a", Owner: owner, TTL: time.Hour}); err != nil {
				t.Fatal(err)
			}

			time.Sleep(59 * time.Second)
			if !g.isHoldersOnlyGateway() {
				t.Errorf("59 seconds after %v, a shutdown would close the port at once, want it kept open", op)
			}
			time.Sleep(2 * time.Second)
			if g.isHoldersOnlyGateway() {
				t.Errorf("61 seconds after %v, a shutdown would keep the port open, want it closed at once", op)
			}
		}
	})
}
