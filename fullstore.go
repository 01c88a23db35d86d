package gateway

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// fullWarningLength is how long a full store counts as a problem after it has refused a request.
const fullWarningLength = 30 * time.Second

// fullStoreWatch notices when the store refuses a request because it's full. The health probe can miss that: the
// store may still have space for the probe's lease, but not for a client's new one.
type fullStoreWatch struct {
	store.Store
	refused atomic.Pointer[time.Time] // time of the last refusal
}

// Decide implements store.Store.
func (w *fullStoreWatch) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	d, err := w.Store.Decide(ctx, charge, command)
	if errors.Is(err, store.ErrFull) {
		w.refused.Store(new(time.Now()))
	}
	return d, err
}

// Unwrap implements store.Wrapper.
func (w *fullStoreWatch) Unwrap() store.Store { return w.Store }

// refusedRecently reports whether locks may still be refused for lack of space.
func (w *fullStoreWatch) refusedRecently() bool {
	refused := w.refused.Load()
	return refused != nil && time.Since(*refused) < fullWarningLength
}
