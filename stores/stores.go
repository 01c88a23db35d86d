// Package stores selects the lock store, audit history and registry based on the settings, as the gateway command does:
//
//	g, err := gateway.New(gateway.Config{Settings: &settings, Stores: stores.FromSettings, Registry: stores.Registry})
//
// Importing it links in all three stores and their drivers. A program that needs only one can call that store's At
// function instead.
package stores

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// FromSettings returns a fully configured opener for GATEWAY_STORE and a keeper for GATEWAY_AUDIT_HISTORY, without
// opening either. The keeper is nil unless the history uses a separate server. The opener fails if GATEWAY_STORE isn't set.
//
// If GATEWAY_RATE_LIMIT_STORE is set, the opener also passes that store to the gateway through store.Options.
func FromSettings(settings configs.Settings) (store.Opener, audit.Keeper) {
	opener := func(options store.Options) (store.Store, error) {
		if settings.DefaultStore != "" && settings.Store.String() == settings.DefaultStore { // unless the program replaced it
			return nil, &input.SettingError{Name: "GATEWAY_STORE", Err: storeerr.ErrNotSet}
		}
		if settings.RateLimitStore.IsSet() && options.RateLimits != nil {
			options.RateLimits(RateLimits(settings))
		}

		s, err := openLocks(settings, options)
		if err != nil {
			return nil, &input.SettingError{Name: "GATEWAY_STORE", Err: err}
		}
		return s, nil
	}
	return opener, history(settings)
}

// RateLimits returns an opener for GATEWAY_RATE_LIMIT_STORE. You need it only if you use a custom opener instead of
// [FromSettings]. In that case, your opener must pass the result to store.Options.RateLimits.
func RateLimits(settings configs.Settings) store.Opener {
	config := redisRateLimits(settings)
	return func(options store.Options) (store.Store, error) {
		s, err := redisstore.RateLimitsAt(config)(options)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", ratestore.Setting, err)
		}
		return s, nil
	}
}

func redisRateLimits(settings configs.Settings) redisstore.Config {
	url := settings.RateLimitStore
	config := redisstore.Config{URL: string(url.Bytes()), Mode: redisstore.Mode(url.RedisMode())}
	if url.Scheme == configs.SchemeRediss {
		config.TLS = settings.RedisTLS
	}
	return config
}

// Registry opens the registry specified by GATEWAY_REGISTRY. Assign it to gateway.Config.Registry. It succeeds even if
// the database server is unavailable.
func Registry(settings configs.Settings) (io.Closer, error) {
	registry, err := openRegistry(settings, false)
	if err != nil {
		return nil, &input.SettingError{Name: "GATEWAY_REGISTRY", Err: err}
	}
	return registry, nil
}

// RegistryReader opens a registry without creating or changing it. It's exported only for the gateway's commands.
func RegistryReader(url configs.StoreURL) (io.Closer, error) {
	return openRegistry(configs.Settings{Registry: url}, true)
}

func openRegistry(settings configs.Settings, readOnly bool) (io.Closer, error) {
	url := settings.Registry
	switch url.Scheme {
	case configs.SchemeBolt:
		return boltstore.OpenRegistry(url.Path, readOnly)
	case configs.SchemePostgres:
		config := pgstore.Config{URL: string(url.Bytes()), RequireStandby: settings.PostgresRequireStandby, RegistryTimeout: settings.StoreTimeout}
		return pgstore.OpenRegistry(config, readOnly)
	}
	return nil, fmt.Errorf("%s can't hold a registry; use postgres://HOST:PORT/DATABASE or bolt://PATH", url)
}

func openLocks(settings configs.Settings, options store.Options) (store.Store, error) {
	url := string(settings.Store.Bytes())
	switch settings.Store.Scheme {
	case configs.SchemeBolt:
		return boltstore.At(settings.Store.Path)(options)
	case configs.SchemePostgres:
		config := pgstore.Config{URL: url, RequireStandby: settings.PostgresRequireStandby, NoStandbyCheck: settings.PostgresStandbyCheckOff}
		return pgstore.At(config)(options)
	case configs.SchemeRedis, configs.SchemeRediss, configs.SchemeUnix:
		return redisstore.At(redisLocks(settings))(options)
	}
	return nil, errors.New("missing; get the settings from configs.Load")
}

func redisLocks(settings configs.Settings) redisstore.Config {
	return redisstore.Config{
		URL:           string(settings.Store.Bytes()),
		Mode:          redisstore.Mode(settings.RedisMode),
		TLS:           locksTLS(settings),
		MinReplicas:   minReplicas(settings),
		NoPersistence: !settings.RedisRequirePersistence,
		Recovery:      cmp.Or(settings.RedisRecovery, redisstore.NoRecovery),
	}
}

func minReplicas(settings configs.Settings) int {
	if settings.RedisConfirmationOff && settings.RedisMinReplicas == 0 {
		return redisstore.NoConfirmation
	}
	return settings.RedisMinReplicas
}

// locksTLS returns the TLS settings for the Redis lock store, or nil if they're meant only for another Redis server.
func locksTLS(settings configs.Settings) *tls.Config {
	anotherHasTLS := settings.AuditHistory.URL.Scheme == configs.SchemeRediss || settings.RateLimitStore.Scheme == configs.SchemeRediss
	if settings.Store.Scheme != configs.SchemeRediss && anotherHasTLS {
		return nil
	}
	return settings.RedisTLS
}

// historyServer is the configuration of a server that keeps the audit history.
type historyServer interface {
	audit.Keeper
	Validate() error
}

// history returns nil unless the history has its own server.
func history(settings configs.Settings) historyServer {
	place := settings.AuditHistory
	url := string(place.URL.Bytes())
	mode := redisstore.Mode(place.RedisMode)
	switch place.URL.Scheme {
	case "":
		return nil
	case configs.SchemePostgres:
		return pgstore.Config{URL: url}
	case configs.SchemeRediss:
		return redisstore.Config{URL: url, Mode: mode, TLS: settings.RedisTLS}
	}
	return redisstore.Config{URL: url, Mode: mode}
}
