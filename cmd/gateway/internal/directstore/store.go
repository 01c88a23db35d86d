// Package directstore opens the store and the registry for commands that use them directly, rather than through a
// running gateway.
package directstore

import (
	"fmt"
	"log/slog"
	"os"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/lockcore/store"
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
	settings.DefaultStore = "" // a command grants no locks, so it may use the default file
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
