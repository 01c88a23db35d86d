package assembly

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/records"
	"github.com/project-locks/gateway/internal/wait"
)

const (
	stampKeyRetry   = time.Second
	stampKeyRecheck = time.Minute // the store can lose the key
)

// openStamps returns a signer that stays in sync with the stored key, or nil if usage isn't shared. It makes one attempt
// to read the key before returning, because requests are counted twice until the key is known.
func (g *Gateway) openStamps() *stamp.Signer {
	if !g.records.Shared {
		return nil
	}

	signer := stamp.NewSigner()
	key := rand.Text()
	ctx, stop := context.WithCancel(context.Background())
	follow := func() (next time.Duration) {
		attempt, cancel := context.WithTimeout(ctx, g.settings.StoreTimeout)
		defer cancel()

		stored, err := records.ShareStampKey(attempt, g.records.Lists(), key)
		if err != nil { // the other records report a failing store
			return stampKeyRetry
		}
		key = stored
		if err := signer.SetKey([]byte(key)); err != nil {
			g.log.Error("can't sign stamps, so an app behind a gateway will count requests twice", "error", err)
		}
		return stampKeyRecheck
	}

	var delay time.Duration
	if g.breaker.Err() == nil {
		delay = follow()
	}

	var following sync.WaitGroup
	following.Go(func() {
		for wait.Sleep(ctx, delay) {
			delay = follow()
		}
	})
	g.onClose(func() error {
		stop()
		following.Wait()
		return nil
	})
	return signer
}
