package redisstore

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/internal/waitline"
)

var _ store.LineReader = (*Store)(nil)

// Waiters implements store.LineReader.
func (s *Store) Waiters(ctx context.Context, lock store.LockID, now time.Time) ([]store.Waiter, error) {
	record, err := s.client.Get(ctx, hashTag(lock.Project)+":line:"+waitline.NameOf(lock.Key)).Result()
	if err != nil && !errors.Is(err, redis.Nil) {
		return nil, err
	}
	return waitline.Waiters(record, lock.Key, now), nil
}
