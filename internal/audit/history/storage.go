package history

import (
	"context"
	"errors"
	"log/slog"
	"math"
)

// Storage keeps segments for any number of gateways. Implementations are safe for concurrent use.
type Storage interface {
	// Segments returns all segments, in any order.
	Segments(ctx context.Context) ([]Segment, error)

	// Add adds records to segment s.Name, creating it if necessary. It extends the segment's time range to cover s and
	// increases its size by the space that the records take. On error, the first few records may have been added.
	Add(ctx context.Context, s Segment, records []Record) error

	// Read returns the record values at each address, concatenated in any order. A missing segment yields no values.
	Read(ctx context.Context, addresses []Address) ([][]byte, error)

	// Merge may combine a segment's records that share a key, for keys from low to high. This speeds up Read without
	// changing its results or the segment's size.
	Merge(ctx context.Context, name string, low, high int64) error

	// Remove removes a segment and its records, if it exists.
	Remove(ctx context.Context, name string) error

	// Notes returns all notes by name. A note is a short string that gateways store alongside the segments.
	Notes(ctx context.Context) (map[string]string, error)

	// SetNote stores a note. An empty text removes it.
	SetNote(ctx context.Context, name, text string) error

	// FreeSpace reports how much space the server has for the history.
	FreeSpace(ctx context.Context) (FreeSpace, error)

	Close() error
}

// ErrFull means that the server refused a write for lack of space. Storage implementations wrap it.
var ErrFull = errors.New("the server is out of space")

// FreeSpace describes the free space on a Storage's server.
type FreeSpace struct {
	// Spare is how many more bytes the history can take without putting locks at risk, or Unlimited.
	// If it's negative, the history has to shrink by that much.
	Spare int64
	// Full is true if locks have been refused or evicted since the last call, or are about to be.
	Full bool
	// DefaultSize is the history's size limit in bytes if none is configured.
	DefaultSize int64
}

// Clearer is a Storage in which removing a segment doesn't free its space for other data.
type Clearer interface {
	// Clear removes all segments and frees their space. It must work even if the database is full.
	Clear(ctx context.Context) error
}

// Exclusive is a Storage that only one gateway can use at a time.
type Exclusive interface{ Exclusive() }

// UsageEvictor is a Storage that can evict usage data, which is more valuable than the history but less so than locks.
type UsageEvictor interface {
	// EvictUsage deletes the least valuable usage data and reports whether there was any. It's called when the history
	// is empty and the server is still low on space, so it must work even if the database is full.
	EvictUsage(ctx context.Context, log *slog.Logger) (removed bool, err error)
}

// DayEvictor is a Storage that can free space by deleting daily usage.
type DayEvictor interface {
	// EvictDays deletes the daily usage for the oldest past month, if worthwhile, and reports whether it did. It must
	// work even if the database is full.
	EvictDays(ctx context.Context, log *slog.Logger) (removed bool, err error)
}

// RiskReporter is a Storage whose server may be configured in a way that loses usage data.
type RiskReporter interface {
	// UsageRisks returns a warning for each setting that puts usage data at risk.
	UsageRisks(ctx context.Context) ([]string, error)
}

// Unlimited is the value of FreeSpace.Spare when there is no known limit.
const Unlimited = math.MaxInt64 / 2

// Record is an element of a segment.
type Record struct {
	Key   int64 // between -2^53 and 2^53, so a float64 holds it exactly
	Value []byte
}

// Address identifies the records with a given key in a segment.
type Address struct {
	Segment string
	Key     int64
}

// SizeOf returns the stored size of records in bytes, given the database's per-record overhead.
func SizeOf(records []Record, overhead int) (size int64) {
	for _, r := range records {
		size += int64(len(r.Value) + overhead)
	}
	return size
}
