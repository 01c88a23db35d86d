package redisrecords

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/suite"
)

func TestMain(m *testing.M) { suite.Main(m) }

// keeper is an audit.Keeper like redisstore.Config, which these tests can't import.
type keeper struct{ url, mode string }

func (k keeper) OpenHistory(r audit.Retention) (audit.History, error) {
	client, err := redisconn.Open(redisconn.Config{URL: k.url, Mode: k.mode, Timeout: 2 * time.Second, PoolSize: 4})
	if err != nil {
		return nil, err
	}
	return history.New(New(client), r), nil
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
