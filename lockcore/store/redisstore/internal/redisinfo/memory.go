package redisinfo

import (
	_ "embed"
	"strconv"
)

// MemoryScript defines a Lua function named "memory". Prepend it to any script that calls that function.
//
//go:embed memory.lua
var MemoryScript string

// Memory holds a server's memory figures from INFO, in bytes. A field is negative if the server doesn't report it.
type Memory struct{ Limit, Used int64 }

// MemoryOf parses the Memory section of an INFO reply.
func MemoryOf(found Reply) Memory {
	number := func(name string) int64 {
		n, err := strconv.ParseInt(found["Memory"][name], 10, 64)
		if err != nil {
			return -1
		}
		return n
	}

	// These are the buffers for replicas and the append-only file. Redis doesn't count them against its limit.
	buffers := max(0, number("mem_not_counted_for_evict"))
	return Memory{Limit: number("maxmemory"), Used: number("used_memory") - buffers}
}

// IsUnlimited reports whether the server is known to have no maxmemory limit.
func (m Memory) IsUnlimited() bool { return m.Limit == 0 }

// IsKnown reports whether both Limit and Used are available.
func (m Memory) IsKnown() bool { return m.Limit >= 0 && m.Used >= 0 }

// Share returns a percentage of the limit, in bytes.
func (m Memory) Share(percent int64) int64 { return m.Limit / 100 * percent }

// Spare returns the number of bytes left before memory use reaches the given percentage of the limit. It's negative if
// that level has been exceeded.
func (m Memory) Spare(percent int64) int64 { return m.Share(percent) - m.Used }
