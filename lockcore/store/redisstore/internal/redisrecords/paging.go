package redisrecords

import (
	"context"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
)

// Lock requests wait while Redis runs a command, so background work is split into small pieces. With a remote Redis,
// sending one piece per round trip would never keep up. This file determines how much to send per round trip.

const (
	remoteRoundTrip = 5 * time.Millisecond // minimum round-trip time at which Redis is considered remote

	fieldsPerScan       = 1000
	fieldsPerRemoteScan = 5000
	slowPage            = 300 * time.Millisecond // if a page takes this long, a larger one could time out
)

// runsPerTrip returns how many script runs to send in one pipeline, given how long a single run took, including its
// round trip.
//
// A remote Redis gets one run per millisecond of that time, and each run takes up to about a millisecond. Redis
// therefore spends no longer on a pipeline than it spends waiting for the next one, which leaves half its time for
// other work.
func runsPerTrip(single time.Duration, maxRuns int) int {
	if single < remoteRoundTrip {
		return 1
	}
	return min(int(single/time.Millisecond), maxRuns)
}

// scanHash calls visit with each page of a hash, as alternating fields and values. A field may appear more than once.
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

		// Request larger pages if Redis is remote. Use twice the usual threshold to decide that, because a page takes a
		// few milliseconds even from a local Redis.
		fastest = min(fastest, took)
		fields = fieldsPerScan
		if fastest >= 2*remoteRoundTrip && took < slowPage {
			fields = fieldsPerRemoteScan
		}
		return next, nil
	})
}
