package redisstore

import (
	_ "embed"
	"strconv"
)

//go:embed lua/memory.lua
var memoryScript string

// memory is what INFO says about a server's memory, in bytes. A number that it doesn't show is negative.
type memory struct{ limit, used int64 }

func memoryOf(found info) memory {
	number := func(name string) int64 {
		n, err := strconv.ParseInt(found["Memory"][name], 10, 64)
		if err != nil {
			return -1
		}
		return n
	}

	// These are the buffers for replicas and the append-only file. Redis doesn't count them against its limit.
	buffers := max(0, number("mem_not_counted_for_evict"))
	return memory{limit: number("maxmemory"), used: number("used_memory") - buffers}
}

func (m memory) isUnlimited() bool { return m.limit == 0 }
func (m memory) isKnown() bool     { return m.limit >= 0 && m.used >= 0 }

// share returns a percentage of the limit, in bytes.
func (m memory) share(percent int64) int64 { return m.limit / 100 * percent }

// spare returns how many bytes can be added until this percentage of the limit is used. It's negative if more is used
// already.
func (m memory) spare(percent int64) int64 { return m.share(percent) - m.used }
