package history

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
)

const removedPrefix = "removed:"

// Losses are the events that a history lacks although they aren't too old, apart from those in summaries of class Gap.
type Losses struct {
	// Removed has for each class the end of the latest event that was removed early: for the size, for lack of
	// room, or by a gateway with a lower age.
	Removed map[audit.Class]time.Time
	// Unreported is the number of this gateway's events that the server has lost since the last write.
	Unreported int64
	// Silent has the gateways that have crashed or are cut off, the latest first.
	Silent []Silence
}

// Silence is a gateway that may have events that it hasn't written.
type Silence struct {
	Gateway   string
	LastWrite time.Time
	Due       time.Time // of its next write
}

// Losses returns what the history is known to lack.
func (h *History) Losses(ctx context.Context) (Losses, error) {
	acknowledged := h.receipt.events.Load() // first: the notes can only be ahead of it, unless they're lost
	notes, err := h.storage.Notes(ctx)
	if err != nil {
		return Losses{}, err
	}
	losses := Losses{Removed: map[audit.Class]time.Time{}, Unreported: h.receipt.missing(acknowledged, notes)}
	cutoff := h.cutoff()
	for name, text := range notes {
		class, isMark := strings.CutPrefix(name, removedPrefix)
		if last := time.UnixMicro(parseMark(text)); isMark && last.After(cutoff) {
			losses.Removed[audit.Class(class)] = last
		}
	}
	for _, n := range h.overdue(notes) {
		if n.due.After(cutoff) {
			losses.Silent = append(losses.Silent, Silence{Gateway: n.gateway, LastWrite: n.written, Due: n.due})
		}
	}
	return losses, nil
}

func parseMark(text string) int64 {
	last, _ := strconv.ParseInt(text, 10, 64) // 0 if it's missing
	return last
}

// markRemoved also marks segments that are too old, because another gateway may be set to keep them.
func (h *History) markRemoved(s Segment) {
	if s.Last > h.removed[s.class()] {
		h.removed[s.class()] = s.Last
	}
}

// noteRemovals tells the other gateways what was removed. A full server refuses that, so the marks wait in memory.
func (h *History) noteRemovals(ctx context.Context, notes map[string]string) error {
	for class, last := range h.removed {
		name := removedPrefix + string(class)
		if last > parseMark(notes[name]) {
			if err := h.storage.SetNote(ctx, name, strconv.FormatInt(last, 10)); err != nil {
				return err
			}
		}
		delete(h.removed, class)
	}
	return nil
}
