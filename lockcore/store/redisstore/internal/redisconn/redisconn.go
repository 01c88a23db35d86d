// Package redisconn connects to Redis, for the lock store and for the records. [ScanPages] reads a scan that a failover
// may interrupt.
//
// No call outlives the deadline of its context, and the client for a single server or for sentinels never repeats a command.
//
// A cluster's client does repeat one after a lost reply, unless the command's NoRetry forbids that, as it does for the
// decisions about locks and quotas. The scripts for usage, the lists and the history are safe to repeat, and every further
// script has to be.
package redisconn

import (
	"cmp"
	"crypto/tls"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// Config says how to reach Redis.
type Config struct {
	URL      string
	Mode     string        // single, sentinel or cluster; empty means single
	TLS      *tls.Config   // settings for a rediss:// URL; nil trusts the system's certificate authorities
	Timeout  time.Duration // time limit for one round trip
	PoolSize int           // connections to each node
	Logger   *slog.Logger  // gets a warning about options that have no effect; may be nil

	// Timeouts may be shared by the clients of one server, so that a timeout drops the idle connections of all. It may be
	// nil, and a cluster ignores it.
	Timeouts *atomic.Uint64
}

// Open returns a client. It doesn't connect, so the server may still be down. Errors never quote the URL.
func Open(c Config) (redis.UniversalClient, error) { return openOn(runtime.GOOS, c) }

func openOn(system string, c Config) (redis.UniversalClient, error) {
	o, ignored, err := parseURL(c.URL, c.Mode)
	if err != nil {
		return nil, err
	}
	if len(ignored) > 0 && c.Logger != nil {
		c.Logger.Warn("some options in the Redis URL have no effect: remove them; GATEWAY_STORE_TIMEOUT sets all timeouts", "options", ignored)
	}

	secure, err := mergeTLS(o.TLSConfig, c.TLS)
	if err != nil {
		return nil, err
	}
	o.Dialer = dialer(secure, c.Timeout)
	o.TLSConfig = nil

	// Within one dial, go-redis asks a frozen sentinel twice, and only then the others. With a shorter timeout, it
	// would never get past the frozen one.
	o.DialTimeout = 4 * c.Timeout
	o.DialerRetries = 1
	o.ReadTimeout = c.Timeout
	o.WriteTimeout = c.Timeout
	o.ContextTimeoutEnabled = true // otherwise a call to a hanging server outlives its deadline
	o.MaxRetries = -1              // no retries: they could apply a command twice

	o.PoolSize = c.PoolSize
	o.PipelinePoolSize = -1         // with a separate pool for pipelines, go-redis would dial an unreachable server twice
	o.ConnMaxIdleTime = time.Minute // firewalls silently drop idle connections
	o.PoolFIFO = true               // so that probes keep all connections in use, and a rare request needn't open one
	o.ReadBufferSize = redis.DefaultPipelineBufferSize
	o.WriteBufferSize = redis.DefaultPipelineBufferSize

	// Each of these two features costs a round trip per connection, and older servers reject them.
	o.DisableIdentity = true
	o.MaintNotificationsConfig = &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}

	addHooks := func(node redis.UniversalClient, timeouts *atomic.Uint64) {
		if system == "windows" {
			node.AddHook(precheck{c.PoolSize}) // before silence, so that it wraps that hook's connections
		}
		node.AddHook(&dropIdleHook{timeouts})
		node.AddHook(refusals{})
	}

	client := redis.NewUniversalClient(o)
	if cluster, ok := client.(*redis.ClusterClient); ok {
		cluster.OnNewNode(func(node *redis.Client) {
			node.AddHook(slotsOnly{})
			addHooks(node, new(atomic.Uint64))
		})
	} else {
		addHooks(client, cmp.Or(c.Timeouts, new(atomic.Uint64)))
	}
	return client, nil
}
