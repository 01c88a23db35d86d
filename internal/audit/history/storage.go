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

	// Add adds records to the segment s.Name, which it creates if necessary. It widens the segment's times to
	// include those of s, and adds the space that the records take to its size. After an error,
	// the first records may have been added.
	Add(ctx context.Context, s Segment, records []Record) error

	// Read returns for each address the values of its records, concatenated in any order. A missing segment has none.
	Read(ctx context.Context, addresses []Address) ([][]byte, error)

	// Merge may join the records of a segment that have the same key, for the keys from low to high. That makes Read
	// faster, and never changes what it returns. The segment's size stays.
	Merge(ctx context.Context, name string, low, high int64) error

	// Remove removes a segment with its records, if it exists.
	Remove(ctx context.Context, name string) error

	// Notes returns the small texts that gateways keep beside the segments, by name.
	Notes(ctx context.Context) (map[string]string, error)

	// SetNote stores a note. An empty text removes it.
	SetNote(ctx context.Context, name, text string) error

	// FreeSpace reports how much space the server has for the history.
	FreeSpace(ctx context.Context) (FreeSpace, error)

	Close() error
}

// ErrFull is wrapped by the errors of a Storage whose server has refused a write for lack of space.
var ErrFull = errors.New("the server is out of space")

// FreeSpace is what a Storage knows about the free space on its server.
type FreeSpace struct {
	// Spare is how many more bytes the history can take without putting locks at risk, or Unlimited.
	// If it's negative, the history has to shrink by that much.
	Spare int64
	// Full says that locks have been refused or evicted since the last call, or are about to be.
	Full bool
	// DefaultSize is the size of the history in bytes, unless the settings have one.
	DefaultSize int64
}

// Clearer is a Storage in which removing a segment doesn't free its space for other data.
type Clearer interface {
	// Clear removes all segments, and frees their space. It has to work in a full database.
	Clear(ctx context.Context) error
}

// Exclusive is a Storage that only one gateway can use at a time.
type Exclusive interface{ Exclusive() }

// UsageEvictor is a Storage that can evict usage, which is worth more than the history, but less than locks.
type UsageEvictor interface {
	// EvictUsage deletes the least valuable part of the usage, and reports whether there was any. It's called when the
	// history is empty and the server is still short of space, so it has to work in a full database.
	EvictUsage(ctx context.Context, log *slog.Logger) (removed bool, err error)
}

// DayEvictor is a Storage in which deleting days of usage frees space.
type DayEvictor interface {
	// EvictDays deletes the days of the oldest past month if that's worthwhile, and reports whether it did. It has to
	// work in a full database.
	EvictDays(ctx context.Context, log *slog.Logger) (removed bool, err error)
}

// RiskReporter is a Storage whose server may be set up in a way that loses usage.
type RiskReporter interface {
	// UsageRisks returns a warning for each such setting.
	UsageRisks(ctx context.Context) ([]string, error)
}

// Unlimited is the value of FreeSpace.Spare for a Storage that knows of no limit.
const Unlimited = math.MaxInt64 / 2

// Record is an element of a segment.
type Record struct {
	Key   int64 // between -2^53 and 2^53, so a float64 holds it exactly
	Value []byte
}

// Address names the records with one key in one segment.
type Address struct {
	Segment string
	Key     int64
}

// SizeOf returns the bytes that records take in a database that adds overhead bytes to each record.
func SizeOf(records []Record, overhead int) (size int64) {
	for _, r := range records {
		size += int64(len(r.Value) + overhead)
	}
	return size
}
