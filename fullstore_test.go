package gateway

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

type failingStore struct {
	store.Store
	err error
}

func (s failingStore) Decide(context.Context, ratelimit.Charge, lockcore.Command) (store.Decision, error) {
	return store.Decision{}, s.err
}

func TestFullStoreWatch_WarnsForAWhileAfterARefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for err, want := range map[error]bool{nil: false, store.ErrDown: false, store.ErrFull: true} {
			w := &fullStoreWatch{Store: failingStore{err: err}}
			_, _ = w.Decide(t.Context(), ratelimit.Charge{}, lockcore.Command{})
			if got := w.refusedRecently(); got != want {
				t.Errorf("after %v: %v", err, got)
			}
			time.Sleep(fullWarningLength)
			if w.refusedRecently() {
				t.Errorf("after %v: the warning doesn't end", err)
			}
		}
	})
}
