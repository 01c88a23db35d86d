package stores

import (
	"context"
	"log/slog"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
)

// ReadInUse returns GATEWAY_STORE's record of revoked keys and of the settings in use, without creating or changing the
// store. It's exported only for the gateway's commands.
func ReadInUse(ctx context.Context, settings configs.Settings) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, settings.StoreTimeout)
	defer cancel()

	// Opening these stores would create or migrate them.
	switch url := settings.Store; url.Scheme {
	case configs.SchemeBolt:
		return boltstore.ReadInUse(url.Path)
	case configs.SchemePostgres:
		return pgstore.ReadInUse(ctx, string(url.Bytes()), settings.StoreTimeout)
	}

	s, err := openLocks(settings, store.Options{Timeout: settings.StoreTimeout, Released: func(uuid.UUID, string) {}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	defer s.Close() //nolint:errcheck // only read
	return backend.Of(s).InUse(ctx)
}
