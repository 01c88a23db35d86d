package logfile

import (
	"encoding/binary"
	"hash/crc32"
	"maps"
	"math"
	"math/bits"

	"github.com/project-locks/gateway/audit"
)

// maxSample is the number of different events that Copies remembers. A larger sample would miss the processor's cache.
const maxSample = 1 << 14

// Copies finds events that occur more than once, as in files that overlap. Its zero value is ready for use.
//
// Beyond maxSample events, it keeps a sample: those whose hash ends in enough zero bits. A copy has the hash of its
// original, so both are in the sample or neither is, however far apart they are.
type Copies struct {
	sample   map[uint64]int64 // number of copies, by the event's hash
	zeroBits int              // the sample has one in 2^zeroBits events
	buffer   []byte
}

// Add notes an event. It doesn't keep it.
func (c *Copies) Add(e *audit.Event) {
	hash := c.hash(e)
	if !c.isSampled(hash) {
		return
	}
	if _, isCopy := c.sample[hash]; isCopy {
		c.sample[hash]++
		return
	}

	if c.sample == nil {
		c.sample = map[uint64]int64{}
	}
	c.sample[hash] = 0
	for len(c.sample) > maxSample {
		c.zeroBits++
		maps.DeleteFunc(c.sample, func(hash uint64, _ int64) bool { return !c.isSampled(hash) })
	}
}

func (c *Copies) isSampled(hash uint64) bool { return bits.TrailingZeros64(hash) >= c.zeroBits }

// Count returns the number of events that repeat an earlier one.
func (c *Copies) Count() (copies int64, isEstimate bool) {
	for _, n := range c.sample {
		copies += n
	}
	return copies << c.zeroBits, c.zeroBits > 0
}

// hash identifies an event, also after a shipper has rewritten its line. An id isn't enough: retries can share one, and
// a response that broke off has two events. It has no seed, so that the same input always gives the same warning.
func (c *Copies) hash(e *audit.Event) uint64 {
	b := binary.BigEndian.AppendUint64(c.buffer[:0], math.Float64bits(e.DurationMS))
	b = binary.AppendVarint(b, e.Time.UnixNano())
	b = binary.AppendVarint(b, int64(e.Status))
	for _, text := range [...]string{e.RequestID, e.Summary, e.Operation, e.Code, e.ProjectID, e.Gateway} {
		b = append(append(b, text...), 0)
	}

	c.buffer = b

	// Processors compute these two checksums several times as fast as a CRC-64. The table is built only once.
	return uint64(crc32.ChecksumIEEE(b))<<32 | uint64(crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)))
}
