package redisrecords

import (
	"context"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

// Lock requests wait while Redis runs a command, so background work is sent in small portions. With a remote Redis, one
// portion for each round trip would never catch up. This file decides how much a round trip carries.

const (
	remoteRoundTrip = 5 * time.Millisecond // round trip time from which Redis counts as remote

	fieldsPerScan       = 1000
	fieldsPerRemoteScan = 5000
	slowPage            = 300 * time.Millisecond // if a page takes this long, a larger one could time out
)

// runsPerTrip returns how many runs of a script to pipeline, given how long a single run has taken with its round trip.
// A run takes Redis up to about a millisecond, so Redis stays idle for half of the time.
func runsPerTrip(single time.Duration, maxRuns int) int {
	if single < remoteRoundTrip {
		return 1
	}
	return min(int(single/time.Millisecond), maxRuns)
}

// scanHash visits the pages of a hash, in which fields and values alternate. A field may appear more than once.
func scanHash(ctx context.Context, client redis.UniversalClient, key string, visit func(page []string)) error {
	fields := int64(fieldsPerScan)
	fastest := slowPage
	return redisconn.ScanPages(func(cursor uint64, found func(string)) (uint64, error) {
		sent := time.Now()
		page, next, err := client.HScan(ctx, key, cursor, "", fields).Result()
		if err != nil {
			return 0, err
		}
		took := time.Since(sent)

		for pair := range slices.Chunk(page, 2) {
			found(pair[0])
		}
		visit(page)

		// A large page takes a few milliseconds even from a local Redis, which mustn't look remote because of that.
		fastest = min(fastest, took)
		fields = fieldsPerScan
		if fastest >= 2*remoteRoundTrip && took < slowPage {
			fields = fieldsPerRemoteScan
		}
		return next, nil
	})
}
