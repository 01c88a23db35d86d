package redisstore

import (
	"sync/atomic"
	"time"
)

// recentOutage is how long after an outage a primary that looks new may have been emptied. A cluster's shards don't all
// return together, so the first success doesn't end that time. Without a limit, adding a shard would pause its locks.
const recentOutage = time.Minute

// lastOutage knows when a probe or a check last failed.
type lastOutage struct{ seen atomic.Pointer[time.Time] }

func (o *lastOutage) note() { o.seen.Store(new(time.Now())) }

func (o *lastOutage) isRecent() bool {
	seen := o.seen.Load()
	return seen != nil && time.Since(*seen) < recentOutage
}
