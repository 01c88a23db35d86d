package command

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

func TestCheck_NamesTheTimeoutForADistantRedisEvenIfItsCallsTimeOut(t *testing.T) {
	distant := relay.Distant(t, redistest.Start(t).Addr, 40*time.Millisecond)
	s := checking(t, map[string]string{"GATEWAY_STORE_TIMEOUT": "30ms"})
	s.environ["GATEWAY_STORE"] = "redis://" + distant
	s.fails("check", "a round trip takes", "set GATEWAY_STORE_TIMEOUT to at least")

	// Now a ping has time, but a request on a new connection may not.
	s.environ["GATEWAY_STORE_TIMEOUT"] = "450ms"
	s.fails("check --strict", "set GATEWAY_STORE_TIMEOUT to at least")
}
