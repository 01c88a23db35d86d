package history

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
)

// Defaults of audit.Retention.
const (
	defaultAge  = 7 * 24 * time.Hour
	defaultSize = 1 << 30
)

var errNoRoom = errors.New("its memory or disk is nearly full, and the rest is left for locks")

// History implements audit.History.
type History struct {
	storage   Storage
	retention audit.Retention
}

var _ audit.History = (*History)(nil)

// New returns the history in storage.
func New(storage Storage, r audit.Retention) *History {
	return &History{storage, audit.Retention{Age: cmp.Or(r.Age, defaultAge), Size: cmp.Or(r.Size, defaultSize)}}
}

// Append implements audit.History. It writes about one segment at a time, so that a large batch can't
// overfill a small history.
func (h *History) Append(ctx context.Context, entries []*audit.Entry) error {
	large := len(entries) >= packEvents
	for {
		kept, limits, err := h.trim(ctx)
		switch {
		case err != nil || len(entries) == 0:
			return err
		case limits.size < smallestSize:
			return errNoRoom
		}
		n := limits.fitting(entries, large)
		for class, part := range byClass(entries[:n]) {
			if latest := latestOf(kept, class); limits.isComplete(latest, large) {
				err = h.addAfter(ctx, latest, segmentName(class, latest.number()+1, large), part)
			} else {
				err = h.add(ctx, latest.Name, part)
			}
			if err != nil {
				return err
			}
		}
		if entries = entries[n:]; len(entries) == 0 {
			return nil
		}
	}
}

func (h *History) add(ctx context.Context, name string, entries []*audit.Entry) error {
	s := Segment{Name: name}
	s.First, s.Last = timesOf(entries)
	return h.storage.Add(ctx, s, encode(entries, s.isPacked()))
}

// addAfter starts a segment, and merges the buckets of the complete one. In this order, a merge that fails isn't
// repeated, so it can't hold up the history.
func (h *History) addAfter(ctx context.Context, complete Segment, name string, entries []*audit.Entry) error {
	if err := h.add(ctx, name, entries); err != nil || !complete.isPacked() {
		return err
	}
	return h.storage.Merge(ctx, complete.Name, -buckets, -1)
}

func byClass(entries []*audit.Entry) map[audit.Class][]*audit.Entry {
	parts := map[audit.Class][]*audit.Entry{}
	for _, e := range entries {
		class := e.Class()
		parts[class] = append(parts[class], e)
	}
	return parts
}

// Reach implements audit.History. It goes by the first segment of each class: a later one may have older
// events from an outage, but not all events of that time.
func (h *History) Reach(ctx context.Context) (map[audit.Class]time.Time, error) {
	segments, err := h.segments(ctx)
	reach, cutoff := map[audit.Class]time.Time{}, h.cutoff().UnixMicro()
	for _, s := range slices.Backward(segments) {
		reach[s.class()] = time.UnixMicro(max(s.First, cutoff))
	}
	return reach, err
}

// Close implements audit.History.
func (h *History) Close() error { return h.storage.Close() }

// cutoff returns the time before which events are too old.
func (h *History) cutoff() time.Time { return time.Now().Add(-h.retention.Age) }

// segments returns all segments, in the order of their numbers.
func (h *History) segments(ctx context.Context) ([]Segment, error) {
	segments, err := h.storage.Segments(ctx)
	slices.SortFunc(segments, byNumber)
	return segments, err
}
