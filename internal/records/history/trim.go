package history

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
)

const (
	// A segment is this part of the history's size or age, so removing one loses little.
	parts = 32
	// Adding to a larger segment rewrites too many pages of its index...
	usualSegmentSize = 32 << 20
	// ...but every search has to ask each segment.
	maxSegments = 1024
	// With less room than this, nothing is written.
	smallestSize = 64 << 10

	// While removing fails, writing goes on up to this multiple of the size. More might take the room of locks.
	overdraft = 2
)

// limits are the limits of a history at one moment.
type limits struct {
	now  time.Time
	age  time.Duration
	size int64 // bytes; less than configured if the storage is nearly full
}

func (l limits) segmentSize() int64 {
	return max(min(l.size/parts, usualSegmentSize), l.size/maxSegments)
}

// isComplete reports whether a batch belongs in a new segment instead of s, which may be zero.
func (l limits) isComplete(s Segment, large bool) bool {
	return s.Name == "" || large && !s.isPacked() || s.Size >= l.segmentSize() || l.now.Sub(time.UnixMicro(s.First)) >= l.age/parts
}

// fitting returns how many of the entries fit into a segment; at least one.
func (l limits) fitting(entries []*audit.Entry, large bool) int {
	room := l.segmentSize()
	if large {
		room *= 3 // a packed event takes about a third of its line
	}
	for i, e := range entries {
		if room -= int64(len(e.Line)); room < 0 {
			return max(i, 1)
		}
	}
	return len(entries)
}

// surplus returns the segments that have to go, so that there's room for one more. Changes of ownership get
// up to three quarters of the size, no matter how many other events there are. Those get the rest.
func (l limits) surplus(segments []Segment) (surplus []Segment) {
	latestFirst := slices.SortedFunc(slices.Values(segments), byLastDescending)
	cutoff := l.now.Add(-l.age).UnixMicro()
	keep := func(protected bool, room int64) (used int64) {
		for _, s := range latestFirst {
			if s.isProtected() != protected {
				continue
			}
			if room -= s.Size; room < 0 || s.Last < cutoff {
				surplus = append(surplus, s)
			} else {
				used += s.Size
			}
		}
		return used
	}
	used := keep(true, l.size/4*3)
	keep(false, l.size-l.segmentSize()-used)
	return surplus
}

// sizeFor returns the smallest size at which none of the segments is surplus.
func sizeFor(segments []Segment) int64 {
	var protected int64
	for _, s := range segments {
		if s.isProtected() {
			protected += s.Size
		}
	}
	return max((protected/3+1)*4, (totalSize(segments)/(parts-1)+1)*parts)
}

func totalSize(segments []Segment) (total int64) {
	for _, s := range segments {
		total += s.Size
	}
	return total
}

// trim removes what is too old or too much. It returns the remaining segments, in the order of their numbers.
func (h *History) trim(ctx context.Context, notes map[string]string) ([]Segment, limits, error) {
	segments, err := h.segments(ctx)
	if err != nil {
		return nil, limits{}, err
	}
	size, err := h.allowedSize(ctx, segments, notes)
	if err != nil {
		return nil, limits{}, err
	}
	l := limits{now: time.Now(), age: h.retention.Age, size: size}
	surplus := l.surplus(segments)
	h.removal = h.remove(ctx, surplus)
	if h.removal != nil && totalSize(segments) >= overdraft*size {
		return nil, l, h.removal
	}
	if err := h.noteInherited(ctx, sizeFor(segments), notes); err != nil { // after removing: a full server refuses it
		return nil, l, err
	}
	if h.removal != nil {
		return segments, l, nil //nolint:nilerr // writing goes on, and Append reports it
	}
	return slices.DeleteFunc(segments, func(s Segment) bool { return slices.Contains(surplus, s) }), l, nil
}

func (h *History) remove(ctx context.Context, surplus []Segment) error {
	for _, s := range slices.Backward(surplus) {
		if err := h.storage.Remove(ctx, s.Name); err != nil {
			return fmt.Errorf("removing old events: %w", err)
		}
		h.markRemoved(s)
	}
	return nil
}

// RemovalError returns why the last Append couldn't remove old events, if it couldn't.
func (h *History) RemovalError() error {
	h.writing.Lock()
	defer h.writing.Unlock()
	return h.removal
}
