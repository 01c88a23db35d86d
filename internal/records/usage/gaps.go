package usage

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/records/lists"
)

// The list of gaps has a group for each cause, with a row for each day on which one began.
const (
	gapsList = "usage_gaps"
	maxGaps  = 500 // of one cause

	causeDropped = "dropped" // a gateway had no room for more sums
	causeLost    = "lost"    // the store has lost sums
)

// gap is a time of which some usage is missing.
type gap struct {
	Cause string    `json:"cause"`
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

func (g gap) joined(other gap) gap {
	if other.From.IsZero() {
		return g
	}
	if other.From.Before(g.From) {
		g.From = other.From
	}
	if other.Until.After(g.Until) {
		g.Until = other.Until
	}
	return g
}

func (g gap) String() string {
	why := "the store has lost it"
	if g.Cause == causeDropped {
		why = "a gateway had more sums than it can keep in memory"
	}
	return fmt.Sprintf("Some usage from %s to %s is missing: %s.", timeText(g.From), timeText(g.Until), why)
}

// Silence is a gateway that has stopped reporting. If it still runs, it has sums that it can't write.
type Silence struct {
	Gateway    string
	LastReport time.Time
}

// silenceText returns a sentence about the gateways that fell silent before a time, or "" if there are none.
func silenceText(all []Silence, until time.Time) string {
	all = slices.DeleteFunc(all, func(s Silence) bool { return !s.LastReport.Before(until) })
	if len(all) == 0 {
		return ""
	}
	first := slices.MinFunc(all, func(a, b Silence) int { return a.LastReport.Compare(b.LastReport) })
	text := fmt.Sprintf("Gateway %s has crashed or can't reach the store, so its usage after %s may be missing", first.Gateway, timeText(first.LastReport))
	if len(all) > 1 {
		text += fmt.Sprintf(", and so may that of %d more", len(all)-1)
	}
	return text + "."
}

// gaps has one gap for each cause.
type gaps map[string]gap

func (all gaps) note(g gap) { all[g.Cause] = g.joined(all[g.Cause]) }

// storeGaps tells all gateways about this one's gaps.
func (m *Meter) storeGaps(ctx context.Context) error {
	for _, g := range m.ownGaps() {
		if err := g.store(ctx, m.config.Lists); err != nil {
			return err
		}
		m.mu.Lock()
		if m.gaps[g.Cause] == g {
			delete(m.gaps, g.Cause)
		}
		m.mu.Unlock()
	}
	return nil
}

func (g gap) store(ctx context.Context, in lists.Storage) error {
	key := lists.Key{Group: g.Cause, Name: g.From.UTC().Format(time.DateOnly)}
	_, err := lists.Merge(ctx, in, gapsList, maxGaps, []lists.Key{key}, func(_ lists.Key, old []byte) []byte {
		merged, _ := json.Marshal(g.joined(parseGap(old))) // can't fail: all members are plain
		return merged
	})
	return err
}

// CopyGaps takes along what is known to be missing, so that a copy of usage doesn't look complete.
func CopyGaps(ctx context.Context, from, to lists.Storage) error {
	rows, err := from.Rows(ctx, gapsList, "")
	if err != nil {
		return err
	}
	for _, row := range rows {
		if g := parseGap(row.Value); g.Cause != "" {
			if err := g.store(ctx, to); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *Meter) ownGaps() []gap {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Values(m.gaps))
}

func parseGap(text []byte) (g gap) {
	_ = json.Unmarshal(text, &g) // a missing or damaged row is no gap
	return g
}

// gapsWithin returns the gaps of all gateways that overlap a time, the earliest first.
func (m *Meter) gapsWithin(ctx context.Context, since, until time.Time) ([]gap, error) {
	rows, err := m.config.Lists.Rows(ctx, gapsList, "")
	all := m.ownGaps()
	for _, row := range rows {
		all = append(all, parseGap(row.Value))
	}
	all = slices.DeleteFunc(all, func(g gap) bool { return g.Until.Before(since) || !g.From.Before(until) })
	slices.SortFunc(all, func(a, b gap) int { return a.From.Compare(b.From) })
	return all, err
}

// removeGaps removes the gaps that ended before a time.
func (m *Meter) removeGaps(ctx context.Context, before time.Time) error {
	rows, err := m.config.Lists.Rows(ctx, gapsList, "")
	if err != nil {
		return err
	}
	var old []lists.Key
	for _, row := range rows {
		if parseGap(row.Value).Until.Before(before) {
			old = append(old, row.Key)
		}
	}
	_, err = lists.Merge(ctx, m.config.Lists, gapsList, maxGaps, old, func(lists.Key, []byte) []byte { return nil })
	return err
}
