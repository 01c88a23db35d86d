package redisstore

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore/store/internal/waitline"
)

// Waiters implements backend.Backend.
func (s *redisStore) Waiters(ctx context.Context, lock backend.LockID, now time.Time) ([]backend.Waiter, error) {
	record, err := s.client.Get(ctx, hashTag(lock.Project)+":line:"+waitline.NameOf(lock.Key)).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return nil, err
	}
	return waitline.Waiters(record, lock.Key, now), nil
}
