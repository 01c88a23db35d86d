package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// historyOf returns the server that GATEWAY_AUDIT_HISTORY names, or nil.
func historyOf(settings configs.Settings) audit.Keeper {
	place := settings.AuditHistory
	url, mode := string(place.URL.Bytes()), redisstore.Mode(place.RedisMode)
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

// storeTLS returns the TLS settings for a Redis store, unless they're meant only for the history's server.
func storeTLS(settings configs.Settings) *tls.Config {
	if settings.Store.Scheme != configs.SchemeRediss && settings.AuditHistory.URL.Scheme == configs.SchemeRediss {
		return nil
	}
	return settings.RedisTLS
}

// checkHistory reads from the server that GATEWAY_AUDIT_HISTORY names, if any.
func checkHistory(ctx context.Context, settings configs.Settings) error {
	keeper := historyOf(settings)
	if keeper == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	history, err := keeper.OpenHistory(audit.Retention{})
	if err == nil {
		_, err = history.Reach(ctx)
		err = errors.Join(err, history.Close())
	}
	if err != nil {
		return fmt.Errorf("GATEWAY_AUDIT_HISTORY: %s: %w", settings.AuditHistory, err)
	}
	return nil
}
