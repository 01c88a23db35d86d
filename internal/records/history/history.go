package history

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/audit"
)

const defaultAge = 7 * 24 * time.Hour

var errNoRoom = errors.New("its memory or disk is nearly full, and the rest is left for locks")

// History implements audit.History.
type History struct {
	storage   Storage
	retention audit.Retention // without a Size, the storage has a default
	receipt   receipt
	usageRoom usageRoom
	log       atomic.Pointer[slog.Logger] // nil: the default logger

	writing  sync.Mutex // guards the following
	failed   bool       // the last Append
	removal  error      // of the last trim
	shortage shortage
	removed  map[audit.Class]int64 // ends of the latest removed events, in µs, until the notes have them
}

var _ audit.History = (*History)(nil)

// New returns the history in storage.
func New(storage Storage, r audit.Retention) *History {
	r.Age = cmp.Or(r.Age, defaultAge)
	return &History{
		storage:   storage,
		retention: r,
		receipt:   receipt{name: receiptPrefix + rand.Text(), opened: time.Now()},
		removed:   map[audit.Class]int64{},
	}
}

// SetLogger sets where a history of this package logs the deletion of usage.
func SetLogger(of audit.History, log *slog.Logger) {
	if h, ok := of.(*History); ok {
		h.log.Store(log)
	}
}

// Append implements audit.History. While there are no events, it has to be called as often as IdlePause says.
// Otherwise searches report that this gateway may have lost some.
func (h *History) Append(ctx context.Context, entries []*audit.Entry) error {
	h.writing.Lock()
	defer h.writing.Unlock()
	err := h.append(ctx, entries)
	if errors.Is(err, ErrFull) {
		err = h.giveWay(ctx, err)
	}
	h.failed = err != nil
	return err
}

func (h *History) append(ctx context.Context, entries []*audit.Entry) error {
	notes, err := h.storage.Notes(ctx)
	if err != nil {
		return err
	}
	err = h.write(ctx, slices.Concat(h.receipt.gap(notes), entries), notes)
	if err == nil {
		err = h.signReceipt(ctx, len(entries), notes)
	}
	return cmp.Or(err, h.noteRemovals(ctx, notes)) // also after an error: what's gone is gone
}

// write writes about one segment at a time, so that a large batch can't overfill a small history.
func (h *History) write(ctx context.Context, entries []*audit.Entry, notes map[string]string) error {
	large := len(entries) >= packEvents
	for {
		kept, limits, err := h.trim(ctx, notes)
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
func (h *History) Close() error {
	h.signOff()
	return h.storage.Close()
}

// cutoff returns the time before which events are too old.
func (h *History) cutoff() time.Time { return time.Now().Add(-h.retention.Age) }

// segments returns all segments, in the order of their numbers.
func (h *History) segments(ctx context.Context) ([]Segment, error) {
	segments, err := h.storage.Segments(ctx)
	slices.SortFunc(segments, byNumber)
	return segments, err
}
