package redisstore

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

// Restoring a release writes a tombstone that stays in Redis for two minutes. These constants limit how much memory the
// tombstones use.
const (
	releaseSize        = 250     // bytes per release, excluding its lock key
	releasesPercent    = 85      // percentage of maxmemory above which no releases are added
	hiddenReleasesSize = 4 << 20 // total bytes allowed for releases if Redis doesn't report maxmemory
)

// releaseCeiling is the Redis memory usage, in bytes, that restoring releases must not exceed. It's enforced inside
// Redis, by restore.lua. A check in the gateway isn't enough, because several gateways restore concurrently and may all
// be counting on the same free memory.
type releaseCeiling int64

const (
	noReleases  releaseCeiling = 0
	allReleases releaseCeiling = -1
)

// before returns the most memory that Redis may be using before the releases in changes are written, so that it stays
// within the ceiling afterward.
func (c releaseCeiling) before(changes []ledger.DueChange) int64 {
	if c == allReleases {
		return int64(c)
	}
	return max(0, int64(c)-sizeOfReleases(changes))
}

// addReleases adds the size of the batch's releases to t.releaseBytes and returns the ceiling to apply to them.
func (r *restoreResult) addReleases(ctx context.Context, server *redis.Client, batch []ledger.DueChange) releaseCeiling {
	size := sizeOfReleases(batch)
	if size == 0 {
		return allReleases
	}

	r.releaseBytes += size
	switch m := redisinfo.MemoryOf(server.InfoMap(ctx, "memory").Val()); {
	case m.IsUnlimited(), !m.IsKnown() && r.releaseBytes <= hiddenReleasesSize:
		return allReleases
	case m.IsKnown() && size <= m.Spare(releasesPercent): // restore.lua checks again, but only if scripts can call INFO
		return releaseCeiling(m.Share(releasesPercent))
	default:
		return noReleases
	}
}

func sizeOfReleases(changes []ledger.DueChange) (size int64) {
	for _, c := range changes {
		if c.IsRelease() {
			size += releaseSize + int64(len(c.Lock.Key))
		}
	}
	return size
}
