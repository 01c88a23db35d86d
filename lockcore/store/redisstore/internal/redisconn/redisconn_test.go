package redisconn

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// A connection that is idle for a minute is dropped, and replacing it would cost a gateway far from Redis three round
// trips.
func TestOpen_RotatesThroughPooledConnections(t *testing.T) {
	t.Parallel()
	client, err := Open(Config{URL: redistest.Start(t).URL(), Timeout: timeout, PoolSize: 2})
	must(t, err)
	defer client.Close() //nolint:errcheck // nothing to lose

	// Open two connections and return them to the pool.
	single := client.(*redis.Client) //nolint:errcheck // a panic fails the test
	both := []*redis.Conn{single.Conn(), single.Conn()}
	for _, conn := range both {
		must(t, conn.Ping(t.Context()).Err())
	}
	for _, conn := range both {
		must(t, conn.Close())
	}

	first, second := client.ClientID(t.Context()).Val(), client.ClientID(t.Context()).Val()
	if first == second {
		t.Errorf("two consecutive commands both used connection %d, want different connections", first)
	}
}
