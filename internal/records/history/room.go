package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"time"

	"github.com/project-locks/gateway/audit"
)

const (
	// inheritedNote lets a history keep the size that it had under a release with a larger default.
	inheritedNote = "inherited"

	// A shortage lasts this long after its last sign. Meanwhile, the history doesn't grow back.
	shortageLength = time.Minute
	// Usage gives way only if signs go on for so long. Earlier ones may be from before the history gave way.
	shedDelay = 5 * time.Second
	// After a shortage, the history may have at least so many bytes.
	smallestCeiling = 1 << 20
)

// shortage is what a gateway has learned about the limit of the server.
type shortage struct {
	hidden   bool  // the server doesn't say what its limit is
	lastSize int64 // bytes of the history at the last trim that found any

	began, lastSign time.Time
	sizeMeanwhile   int64 // bytes that the history may have during the shortage
	ceiling         int64 // and afterwards, until the gateway restarts; 0 before the first shortage
}

func (s *shortage) isOn() bool { return time.Since(s.lastSign) < shortageLength }

// notice halves the history at each sign. It won't grow back to where the server was full, because finding
// that limit again may cost locks again.
func (s *shortage) notice(size int64) {
	if !s.isOn() {
		s.began = time.Now()
		if s.hidden {
			s.ceiling = max(max(size, s.lastSize)/2, smallestCeiling) // another gateway may have emptied it already
		}
	}
	s.lastSign = time.Now()
	s.sizeMeanwhile = size / 2
}

// limit returns how much of a size the history may use.
func (s *shortage) limit(size int64) int64 {
	if s.hidden && s.isOn() {
		size = min(size, s.sizeMeanwhile)
	}
	if s.hidden && s.ceiling > 0 {
		size = min(size, s.ceiling)
	}
	return size
}

// allowedSize returns how many bytes the history may have now, or an ErrFull.
func (h *History) allowedSize(ctx context.Context, segments []Segment, notes map[string]string) (int64, error) {
	room, err := h.storage.Room(ctx)
	if err != nil {
		return 0, err
	}
	total := totalSize(segments)
	h.usageRoom.set(room, h.size(room, segments, notes), total)
	h.shortage.hidden = room.Spare == Unlimited
	spareSuffices := !h.shortage.hidden && len(segments) > 0 // it says how much has to go
	if room.Full && !spareSuffices {
		return 0, ErrFull
	}
	h.shortage.lastSize = cmp.Or(total, h.shortage.lastSize)
	return h.shortage.limit(min(h.size(room, segments, notes), total+room.Spare)), nil
}

// size returns how many bytes the history may have while there is room.
func (h *History) size(room Room, segments []Segment, notes map[string]string) int64 {
	if h.retention.Size != 0 {
		return h.retention.Size
	}
	inherited, err := strconv.ParseInt(notes[inheritedNote], 10, 64)
	if err != nil { // no gateway of this release has seen the history yet
		inherited = sizeFor(segments)
	}
	return max(room.DefaultSize, inherited)
}

// noteInherited records the size that the history was found with. It never rises, and a size in the settings or a
// shortage ends it.
func (h *History) noteInherited(ctx context.Context, found int64, notes map[string]string) error {
	text := cmp.Or(notes[inheritedNote], strconv.FormatInt(found, 10))
	if h.retention.Size != 0 || h.shortage.ceiling != 0 {
		text = "0"
	}
	if text == notes[inheritedNote] {
		return nil
	}
	notes[inheritedNote] = text
	return h.storage.SetNote(ctx, inheritedNote, text)
}

// giveWay makes room for locks after a sign that the server is full. It returns the error for the operator.
func (h *History) giveWay(ctx context.Context, sign error) error {
	segments, err := h.segments(ctx)
	_, clears := h.storage.(Clearer)
	if err != nil && !errors.Is(err, ErrFull) { // a full database may be unable to update its tables, but it can clear them
		return err
	}
	unknown := err != nil
	if clears { // Room may not have been asked yet
		h.shortage.hidden = true
	}
	h.shortage.notice(totalSize(segments))

	switch {
	case len(segments) == 0 && !unknown:
		err = h.shed(ctx)
	case h.shortage.hidden: // otherwise the next trim removes just enough
		err = h.shrink(ctx, segments)
	}
	if err != nil {
		return fmt.Errorf("%w; making room failed too: %w", sign, err)
	}
	if h.shortage.ceiling == 0 {
		return fmt.Errorf("%w; the history gives way to locks", sign)
	}
	return fmt.Errorf("%w; the history gives way to locks, and keeps at most %s until this gateway restarts: "+
		"make room, or set GATEWAY_AUDIT_HISTORY_SIZE to less", sign, sizeText(h.shortage.ceiling))
}

func (h *History) shrink(ctx context.Context, segments []Segment) error {
	clearer, ok := h.storage.(Clearer)
	if !ok {
		l := limits{now: time.Now(), age: h.retention.Age, size: h.shortage.sizeMeanwhile}
		return h.remove(ctx, l.surplus(segments))
	}
	for _, class := range []audit.Class{audit.Ownership, audit.Renewal, audit.Unchanged, audit.Forwarded} {
		h.markRemoved(Segment{Name: string(class), Last: time.Now().UnixMicro()}) // the segments may be unknown
	}
	return clearer.Clear(ctx)
}

// shed removes some of the data that is worth more than the history, which is empty by now.
func (h *History) shed(ctx context.Context) error {
	shedder, ok := h.storage.(Shedder)
	if !ok || time.Since(h.shortage.began) < shedDelay {
		return nil
	}
	h.usageRoom.noteShed()
	_, err := shedder.Shed(ctx, cmp.Or(h.log.Load(), slog.Default()))
	return err
}
