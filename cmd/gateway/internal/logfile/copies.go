package logfile

import (
	"encoding/binary"
	"hash/crc32"
	"maps"
	"math"
	"math/bits"

	"github.com/project-locks/gateway/audit"
)

// maxSample is the number of distinct events that Copies remembers. A larger sample wouldn't fit in the CPU cache.
const maxSample = 1 << 14

// Copies detects duplicate events, such as those from overlapping files. The zero value is ready to use.
//
// Beyond maxSample distinct events, it tracks only a sample: the events whose hash ends in a certain number of zero
// bits. A duplicate has the same hash as its original, so either both are sampled or neither is, no matter how far
// apart they are in the input.
type Copies struct {
	sample   map[uint64]int64 // duplicate counts by event hash
	zeroBits int              // one in 2^zeroBits events is sampled
	buffer   []byte
}

// Add records an event. It doesn't retain e.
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

// hash identifies an event even if a log shipper has rewritten its line. The request ID isn't enough: retries can share
// one, and an aborted response produces two events. The hash is unseeded so that the same input always produces the
// same warning.
func (c *Copies) hash(e *audit.Event) uint64 {
	b := binary.BigEndian.AppendUint64(c.buffer[:0], math.Float64bits(e.DurationMS))
	b = binary.AppendVarint(b, e.Time.UnixNano())
	b = binary.AppendVarint(b, int64(e.Status))
	for _, text := range [...]string{e.RequestID, e.Summary, e.Operation, e.Code, e.ProjectID, e.Gateway} {
		b = append(append(b, text...), 0)
	}

	c.buffer = b

	// These two checksums are several times faster than one CRC-64. MakeTable builds the table only once.
	return uint64(crc32.ChecksumIEEE(b))<<32 | uint64(crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)))
}
