package records

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// The key for stamps is stored alongside usage, so a stamp is valid only among gateways and apps that share their usage.
// The list's prefix makes even a full store accept the row.
const stampKeyList = "usage_stamps"

var stampKeyRow = lists.Key{Group: "all", Name: "key"}

// storedStampKey is the only row of stampKeyList.
type storedStampKey struct {
	Key string `json:"key"`
}

// ShareStampKey returns the key that signs stamps. If the store has no key, it saves and returns the candidate.
func ShareStampKey(ctx context.Context, storage lists.Storage, candidate string) (key string, err error) {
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
