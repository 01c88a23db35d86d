package main

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// stores has the store for each scheme of GATEWAY_STORE.
var stores = map[string]func(configs.Settings) store.Opener{
	configs.SchemeBolt:     boltStore,
	configs.SchemeRedis:    redisStore,
	configs.SchemeRediss:   redisStore,
	configs.SchemeUnix:     redisStore,
	configs.SchemePostgres: postgresStore,
}

// storeOf returns the store that the settings name.
func storeOf(settings configs.Settings) store.Opener {
	return func(options store.Options) (store.Store, error) {
		s, err := stores[settings.Store.Scheme](settings)(options)
		if err != nil {
			return nil, fmt.Errorf("GATEWAY_STORE: %w", err)
		}
		return s, nil
	}
}

// openStore opens the store for a command that doesn't serve requests.
func openStore(settings configs.Settings) (store.Store, error) {
	log := slog.Default()
	if settings.Store.Scheme == configs.SchemePostgres {
		log = slog.New(slog.DiscardHandler) // it would only log whether there is a standby, which gateway check prints
	}
	return storeOf(settings)(store.Options{Timeout: settings.StoreTimeout, Released: func(uuid.UUID, string) {}, Logger: log})
}

// openExistingStore is openStore, but it doesn't create a local file.
func openExistingStore(settings configs.Settings) (store.Store, error) {
	if file := settings.Store.Path; file != "" {
		if _, err := os.Stat(file); err != nil {
			return nil, fmt.Errorf("GATEWAY_STORE: use the store of the gateway: %w", err)
		}
	}
	return openStore(settings)
}

// loadStore is load for commands that only open the store.
func (p process) loadStore(environ map[string]string) (configs.Settings, error) {
	settings, err := configs.LoadStore(environ)
	if err == nil {
		setLogger(settings, p.stderr)
	}
	return settings, err
}

func boltStore(settings configs.Settings) store.Opener { return boltstore.At(settings.Store.Path) }

func redisStore(settings configs.Settings) store.Opener {
	return redisstore.At(redisstore.Config{
		URL: string(settings.Store.Bytes()), Mode: redisstore.Mode(settings.RedisMode), TLS: storeTLS(settings),
		MinReplicas: settings.RedisMinReplicas, Recovery: cmp.Or(settings.RedisRecovery, redisstore.NoRecovery),
	})
}

func postgresStore(settings configs.Settings) store.Opener {
	return pgstore.At(pgstore.Config{URL: string(settings.Store.Bytes()), RequireStandby: settings.PostgresRequireStandby})
}
