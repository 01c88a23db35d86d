package redisstore

import (
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisrecords"
)

const historyTimeout = 2 * time.Second

var _, _ audit.Keeper = (*redisStore)(nil), Config{}

// OpenHistory implements audit.Keeper. The history uses its own connections.
func (s *redisStore) OpenHistory(r audit.Retention) (audit.History, error) {
	return s.config.openHistory(r, max(historyTimeout, s.requestTimeout))
}

// OpenHistory implements audit.Keeper. The server doesn't have to be the lock store.
func (c Config) OpenHistory(r audit.Retention) (audit.History, error) {
	return c.openHistory(r, historyTimeout)
}

func (c Config) openHistory(r audit.Retention, timeout time.Duration) (audit.History, error) {
	client, err := redisconn.Open(redisconn.Config{URL: c.URL, Mode: string(c.Mode), TLS: c.TLS, Timeout: timeout, PoolSize: 4})
	if err != nil {
		return nil, err
	}
	return history.New(redisrecords.New(client), r), nil
}
