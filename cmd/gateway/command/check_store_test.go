package command

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestCheck_SuggestsTimeoutForDistantRedisEvenIfCallsTimeOut(t *testing.T) {
	distant := relay.Distant(t, redistest.Start(t).Addr, 40*time.Millisecond)
	s := checkTerminal(t, map[string]string{"GATEWAY_STORE_TIMEOUT": "30ms"})
	s.environ["GATEWAY_STORE"] = "redis://" + distant
	s.fails("check", "a round trip takes", "set GATEWAY_STORE_TIMEOUT to at least")

	// This timeout is long enough for a ping, but may be too short for a request on a new connection.
	s.environ["GATEWAY_STORE_TIMEOUT"] = "450ms"
	s.fails("check --strict", "set GATEWAY_STORE_TIMEOUT to at least")
}
