package redisstore

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

// scanSize is the approximate number of keys scanned per round trip. Lock requests can run between pages.
const scanSize = 1000

// nowScript returns the time in milliseconds. It runs after clock.lua.
const nowScript = `local seconds, micros = clock() return string.format('%d', seconds * 1000 + math.floor(micros / 1000))`

// Projects implements backend.Backend. It finds projects by scanning for their fencing counters, which exist in
// every version of the storage format.
func (s *redisStore) Projects(ctx context.Context) (map[uuid.UUID]int64, error) {
	projects := map[uuid.UUID]int64{}
	return projects, s.scan(ctx, "{*}:fence", func(server *redis.Client, keys []string) error {
		now, err := server.Eval(ctx, s.script.Load().clock+nowScript, nil).Text()
		if err != nil {
			return err
		}

		pipe := s.client.Pipeline() // use s.client, which follows redirects if a hash slot migrates

		// A lock's score in the sorted set is the time when it becomes free, so count the scores in the future.
		counts := map[uuid.UUID]*redis.IntCmd{}
		for _, key := range keys {
			if project, ok := parseFenceKey(key); ok {
				counts[project] = pipe.ZCount(ctx, hashTag(project)+":leases", "("+now, "+inf")
			}
		}
		if _, err := pipe.Exec(ctx); err != nil && !errors.Is(convertError(err), store.ErrCorrupt) { // one damaged project must not hide the others
			return err
		}

		for project, count := range counts {
			projects[project] = count.Val()
		}
		return nil
	})
}

// parseFenceKey returns the project that a fencing counter's key belongs to. ok is false for probe projects.
func parseFenceKey(key string) (project uuid.UUID, ok bool) {
	project, err := uuid.Parse(strings.TrimSuffix(key, ":fence")) // accepts the braces
	return project, err == nil && !store.IsProbe(project)
}

// scan calls do with each page of keys that match pattern, across all primaries. A key may appear more than once.
func (s *redisStore) scan(ctx context.Context, pattern string, do func(server *redis.Client, keys []string) error) error {
	var mu sync.Mutex // serializes calls to do, since the primaries are scanned concurrently
	return s.eachPrimary(ctx, func(ctx context.Context, server *redis.Client) error {
		return redisconn.ScanPages(func(cursor uint64, found func(string)) (uint64, error) {
			keys, next, err := server.Scan(ctx, cursor, pattern, scanSize).Result()
			if len(keys) == 0 {
				return next, err
			}
			for _, key := range keys {
				found(key)
			}

			mu.Lock()
			defer mu.Unlock()
			return next, do(server, keys)
		})
	})
}
