package assembly

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/wait"
)

// The key for stamps is stored alongside usage, so a stamp is valid only among gateways and apps that share their usage.
// The list's prefix makes even a full store accept the row.
const stampKeyList = "usage_stamps"

var stampKeyRow = lists.Key{Group: "all", Name: "key"}

const (
	stampKeyRetry   = time.Second
	stampKeyRecheck = time.Minute // the store can lose the key
)

// storedStampKey is the only row of stampKeyList.
type storedStampKey struct {
	Key string `json:"key"`
}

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

		stored, err := shareStampKey(attempt, g.records.Lists(), key)
		if err != nil { // the other records report a failing store
			return stampKeyRetry
		}
		key = stored
		signer.SetKey([]byte(key))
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

// shareStampKey returns the stored key. If the store has no key, it saves and returns the candidate.
func shareStampKey(ctx context.Context, storage lists.Storage, candidate string) (key string, err error) {
	refused, err := lists.Merge(ctx, storage, stampKeyList, 1, []lists.Key{stampKeyRow}, func(_ lists.Key, value []byte) []byte {
		var row storedStampKey
		if json.Unmarshal(value, &row) == nil && row.Key != "" {
			key = row.Key
			return value
		}

		key = candidate
		value, _ = json.Marshal(storedStampKey{Key: candidate}) // can't fail for this type
		return value
	})
	if len(refused) > 0 {
		return "", errors.New("the list " + stampKeyList + " has no space for the key")
	}
	return key, err
}
