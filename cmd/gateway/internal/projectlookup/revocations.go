package projectlookup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/credential/revocations"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/stores"
)

// ErrNoStore means that the settings specify a local store that doesn't exist, as is usual if GATEWAY_STORE is unset.
var ErrNoStore = errors.New("no store was checked")

// AddStoredRevocations makes Policy revoke the keys that the store remembers from other policy files. If it can't read
// them, it returns an error and leaves Policy unchanged. The error wraps storeerr.ErrInUse if a gateway has the local
// file open.
func (k *Projects) AddStoredRevocations(ctx context.Context, settings configs.Settings) error {
	names, err := stores.ReadInUse(ctx, settings)
	switch {
	case settings.Store.Path != "" && errors.Is(err, fs.ErrNotExist):
		return ErrNoStore
	case errors.Is(err, storeerr.ErrInUse):
		return fmt.Errorf("can't see the store %s, because it's %w, usually its gateway", settings.Store, storeerr.ErrInUse)
	case err != nil:
		return fmt.Errorf("can't see the store %s: %w", settings.Store, err)
	}

	k.Policy = k.Policy.WithRemembered(maps.Keys(revocations.Parse(names)))
	return nil
}
