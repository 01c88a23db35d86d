package redisstore

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/records/history"
)

// Default sizes of the history, in bytes. A Redis that hides its limit may have only 30 MB, and evict leases beyond it.
const (
	historySize       = 64 << 20
	hiddenHistorySize = 4 << 20
)

// Shares of maxmemory, in percent.
const (
	historyPercent = 75 // if Redis uses more, the history shrinks
	fullPercent    = 95 // if it uses more, usage gives way too
)

// Room implements history.Storage.
func (h historyKeys) Room(ctx context.Context) (room history.Room, err error) {
	server := h.client
	if cluster, ok := server.(*redis.ClusterClient); ok {
		if server, err = cluster.MasterForKey(ctx, segmentsKey); err != nil {
			return room, err
		}
	}
	reply := server.InfoMap(ctx)
	if err := reply.Err(); err != nil && !isInfoForbidden(err) {
		return room, err
	}
	number := func(name string) (int64, bool) {
		n, err := strconv.ParseInt(reply.Item("Memory", name), 10, 64)
		return n, err == nil
	}
	limit, showsLimit := number("maxmemory")
	used, showsUse := number("used_memory")
	switch {
	case showsLimit && limit == 0:
		return history.Room{Spare: history.Unlimited, DefaultSize: historySize}, nil
	case !showsLimit || !showsUse:
		evicts := h.evictions.haveRisen(reply.Item("Server", "run_id"), reply.Item("Stats", "evicted_keys"))
		return history.Room{Spare: history.Unlimited, Full: evicts, DefaultSize: hiddenHistorySize}, nil
	}
	return history.Room{Spare: limit/100*historyPercent - used, Full: used > limit/100*fullPercent, DefaultSize: historySize}, nil
}

// isInfoForbidden tells a Redis without INFO from one that is only unavailable for a moment.
func isInfoForbidden(err error) bool {
	return redis.HasErrorPrefix(err, "NOPERM") || strings.Contains(err.Error(), "unknown command")
}

// evictions follows a server's count of evicted keys.
type evictions struct {
	mu     sync.Mutex
	known  bool
	server string // another one has a count of its own
	count  int64
}

// haveRisen reports whether the server has evicted keys since the last call.
func (e *evictions) haveRisen(server, digits string) bool {
	count, err := strconv.ParseInt(digits, 10, 64)
	e.mu.Lock()
	defer e.mu.Unlock()
	risen := e.known && server == e.server && count > e.count
	e.known = err == nil
	e.server = server
	e.count = count
	return risen
}

// markFull makes an error about lack of memory a history.ErrFull. Redis 6 puts the script's name before the code.
func markFull(err error) error {
	if err != nil && strings.Contains(err.Error(), "OOM ") {
		return fmt.Errorf("%w: %w", history.ErrFull, err)
	}
	return err
}
