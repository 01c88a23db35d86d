package usage

import (
	"context"
	"fmt"
	"time"
)

// ServerClock is a storage on a server that has its own clock.
type ServerClock interface {
	ServerTime(ctx context.Context) (time.Time, error)
}

// RetentionTime returns the time to use when deleting old data from storage. If storage is a [ServerClock], that's the
// earlier of its time and this gateway's, so that one fast clock can't delete data that all gateways share.
func RetentionTime(ctx context.Context, storage any) (time.Time, error) {
	clock, ok := storage.(ServerClock)
	if !ok {
		return time.Now(), nil
	}

	serverTime, err := clock.ServerTime(ctx)
	if err != nil {
		return time.Time{}, fmt.Errorf("reading the server's clock: %w", err)
	}
	return earlier(time.Now(), serverTime), nil
}
