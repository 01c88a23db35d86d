// Package directstore opens the store and the registry for commands that use them directly, rather than through a
// running gateway.
package directstore

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/stores"
)

// Open opens the store for a command that doesn't serve requests.
func Open(settings configs.Settings) (store.Store, error) {
	return OpenWith(settings, slog.Default())
}

// OpenWith is like [Open], but the store writes its messages to log.
func OpenWith(settings configs.Settings, log *slog.Logger) (store.Store, error) {
	if settings.Store.Scheme == configs.SchemePostgres {
		log = slog.New(slog.DiscardHandler) // this store logs only its standby status, which "gateway check" prints anyway
	}
	open, _ := stores.FromSettings(settings)
	return open(store.Options{Timeout: settings.StoreTimeout, Released: func(uuid.UUID, string) {}, Logger: log})
}

// OpenExisting is like Open, but returns an error instead of creating a missing local file.
func OpenExisting(settings configs.Settings) (store.Store, error) {
	if file := settings.Store.Path; file != "" {
		if _, err := os.Stat(file); err != nil {
			return nil, &input.SettingError{Name: "GATEWAY_STORE", Err: fmt.Errorf("use the same store as the gateway: %w", err)}
		}
	}
	return Open(settings)
}

// ReadNames returns the store's record of revoked keys and of the settings in use. It changes nothing in the store.
func ReadNames(ctx context.Context, settings configs.Settings) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, settings.StoreTimeout)
	defer cancel()

	// Opening these stores would create or migrate them.
	switch url := settings.Store; url.Scheme {
	case configs.SchemeBolt:
		return boltstore.ReadInUse(url.Path)
	case configs.SchemePostgres:
		return pgstore.ReadInUse(ctx, string(url.Bytes()), settings.StoreTimeout)
	}

	s, err := OpenWith(settings, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer s.Close() //nolint:errcheck // only read
	return backend.Of(s).InUse(ctx)
}
