package redisstore

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

// These limits bound the memory that releases take in Redis once they are put back. They stay there for two minutes.
const (
	releaseSize        = 250     // bytes of one release, without its lock key
	releasesPercent    = 85      // share of maxmemory from which no more releases are added
	hiddenReleasesSize = 4 << 20 // bytes of all releases, if Redis hides its limit
)

// releaseCeiling is how many bytes Redis may use in all once releases are written. restore.lua checks it, because all
// gateways put back their releases at the same time, and each may have seen the same free memory.
type releaseCeiling int64

const (
	noReleases  releaseCeiling = 0
	allReleases releaseCeiling = -1
)

// before returns how much Redis may use before the releases among these changes are written.
func (c releaseCeiling) before(changes []ledger.DueChange) int64 {
	if c == allReleases {
		return int64(c)
	}
	return max(0, int64(c)-sizeOfReleases(changes))
}

// addReleases adds the size of a batch's releases to t.releaseBytes, and returns their ceiling.
func (t *tally) addReleases(ctx context.Context, server *redis.Client, batch []ledger.DueChange) releaseCeiling {
	size := sizeOfReleases(batch)
	if size == 0 {
		return allReleases
	}

	t.releaseBytes += size
	switch m := redisinfo.MemoryOf(server.InfoMap(ctx, "memory").Val()); {
	case m.IsUnlimited(), !m.IsKnown() && t.releaseBytes <= hiddenReleasesSize:
		return allReleases
	case m.IsKnown() && size <= m.Spare(releasesPercent): // the only check if scripts can't call INFO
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
