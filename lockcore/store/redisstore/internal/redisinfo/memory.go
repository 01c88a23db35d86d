package redisinfo

import (
	_ "embed"
	"strconv"
)

// MemoryScript defines the Lua function memory, for the scripts that are appended to it.
//
//go:embed memory.lua
var MemoryScript string

// Memory is what INFO says about a server's memory, in bytes. A number that it doesn't show is negative.
type Memory struct{ Limit, Used int64 }

// MemoryOf reads the section Memory of a reply.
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

// IsUnlimited reports whether the server says that it has no maxmemory.
func (m Memory) IsUnlimited() bool { return m.Limit == 0 }

// IsKnown reports whether the server shows both numbers.
func (m Memory) IsKnown() bool { return m.Limit >= 0 && m.Used >= 0 }

// Share returns a percentage of the limit, in bytes.
func (m Memory) Share(percent int64) int64 { return m.Limit / 100 * percent }

// Spare returns how many bytes can be added until this percentage of the limit is used. It's negative if more is used
// already.
func (m Memory) Spare(percent int64) int64 { return m.Share(percent) - m.Used }
