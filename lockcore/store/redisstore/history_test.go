package redisstore

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// longTimeoutKeeper opens histories whose round-trip and Close timeouts are long enough for a busy machine.
type longTimeoutKeeper struct{ config Config }

func (k longTimeoutKeeper) OpenHistory(r audit.Retention) (audit.History, error) {
	h, err := k.config.openHistory(r, time.Minute)
	history.SetStoreTimeout(h, time.Minute)
	return h, err
}

func TestHistory(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) Config{
		"single, as the documented user": func(t *testing.T) Config {
			page, err := os.ReadFile("../../../docs/redis.md")
			if err != nil {
				t.Fatal(err)
			}
			user := regexp.MustCompile(`user gateway on >PASSWORD .*@write.*`).Find(page)
			server := redistest.Start(t, strings.Fields("--appendonly no --"+string(user))...)
			return Config{URL: "redis://gateway:PASSWORD@" + server.Addr}
		},
		"sentinel": func(t *testing.T) Config { return Config{URL: startSteadySentinels(t).URL(), Mode: Sentinel} },
		"cluster": func(t *testing.T) Config {
			return Config{URL: redistest.StartCluster(t, "--cluster-node-timeout", "60000").URL(), Mode: Cluster}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			historytest.Run(t, longTimeoutKeeper{start(t)})
		})
	}
}
