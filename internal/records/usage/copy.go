package usage

import (
	"context"
	"crypto/rand"
	"slices"

	"github.com/google/uuid"
)

// Copy raises each count of each day in to, so that it's at least that in from. So a second copy adds only what is new,
// and so does a copy back.
func Copy(ctx context.Context, from, to Storage) error {
	stored, err := readPeriods(ctx, from)
	if err != nil {
		return err
	}
	// Months come last: by then, they lack only what the source has in days that gave way.
	for _, s := range slices.Concat(stored[Day], stored[Month]) {
		entries, err := lacking(ctx, from, to, s.Period)
		if err != nil {
			return err
		}
		if err := addAll(ctx, to, s.Period, entries); err != nil {
			return err
		}
	}
	return nil
}

// lacking returns what from has more than to in a period.
func lacking(ctx context.Context, from, to Storage, p Period) (entries []Entry, err error) {
	selection := Selection{Periods: []Period{p}}
	present := map[uuid.UUID]Sums{}
	if err := to.Read(ctx, selection, func(_ Period, e Entry) { present[e.Project] = e.Sums }); err != nil {
		return nil, err
	}
	err = from.Read(ctx, selection, func(_ Period, e Entry) {
		has := present[e.Project]
		subtract(e.Fields(), has.Fields())
		if e.Sums != (Sums{}) {
			entries = append(entries, e)
		}
	})
	return entries, err
}

func addAll(ctx context.Context, s Storage, p Period, entries []Entry) error {
	if len(entries) == 0 {
		return nil
	}
	b := Batch{Writer: rand.Text(), Hour: Hour.At(p.Start()), Finest: p.Unit}
	for rest := entries; len(rest) > 0; rest = entries[b.After:] {
		b.Entries = rest[:min(len(rest), batchSize)]
		position, err := s.Add(ctx, b)
		if err != nil {
			return err
		}
		if position <= b.After {
			return errNoProgress
		}
		b.After = position
	}
	return nil
}
