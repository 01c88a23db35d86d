package redisrecords

import (
	"context"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
)

var _, _ usage.ServerClock = Storage{}, usageKeys{}

// ServerTime implements usage.ServerClock.
func (s Storage) ServerTime(ctx context.Context) (time.Time, error) {
	return usageKeys{s.client}.ServerTime(ctx)
}

// ServerTime implements usage.ServerClock. It returns the gateway's time if Redis forbids TIME, because old data would
// otherwise never expire.
func (u usageKeys) ServerTime(ctx context.Context) (time.Time, error) {
	now, err := u.client.Time(ctx).Result()
	if err != nil && isInfoForbidden(err) {
		return time.Now(), nil
	}
	return now, err
}
