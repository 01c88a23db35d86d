package usage

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/google/uuid"
)

// ErrOvertaken means that a copy stopped because another one started writing to the same target.
var ErrOvertaken = errors.New("another copy into the same store has overtaken this one")

// copyWriterName is shared by all copies. Two concurrent copies would both add the missing usage, so each starts by
// moving this writer's position far ahead. The store then ignores the other copy's writes.
const copyWriterName = "store copy"

// copyWriter adds usage to a single period, without rolling it up into the enclosing day or month.
type copyWriter struct {
	Storage
	name     string
	position int64 // zero until the first write
}

// raise increases each count in p to at least its value in wanted.
func (w *copyWriter) raise(ctx context.Context, p Period, wanted map[uuid.UUID]*Sums) error {
	present, err := readSums(ctx, w, p)
	if err != nil {
		return err
	}

	var entries []Entry
	for project, sums := range wanted {
		e := Entry{Project: project, Sums: *sums}
		if has := present[project]; has != nil {
			subtract(e.Fields(), has.Fields())
		}
		if e.Sums != (Sums{}) {
			entries = append(entries, e)
		}
	}

	if len(entries) > 0 && w.position == 0 {
		if err := w.overtake(ctx, p, entries[0].Project); err != nil {
			return err
		}
		return w.raise(ctx, p, wanted) // another copy may have written since the read
	}
	return w.add(ctx, p, entries)
}

// overtake stops any other copy. The jump is random so that simultaneous copies get different positions. A
// store saves a position only along with an entry, so overtake adds an empty one for a project that is about to get usage.
func (w *copyWriter) overtake(ctx context.Context, p Period, project uuid.UUID) error {
	last, err := w.Add(ctx, w.batch(p, nil))
	if err != nil {
		return err
	}

	w.position = last + batchSize + rand.Int64N(1<<32) //nolint:gosec // not a secret
	b := w.batch(p, []Entry{{Project: project}})
	b.SkipsLost = true
	_, err = w.write(ctx, b)
	return err
}

func (w *copyWriter) add(ctx context.Context, p Period, entries []Entry) error {
	for len(entries) > 0 {
		added, err := w.write(ctx, w.batch(p, entries[:min(len(entries), batchSize)]))
		if err != nil {
			return err
		}
		entries = entries[added:]
	}
	return nil
}

func (w *copyWriter) batch(p Period, entries []Entry) Batch {
	return Batch{Writer: w.name, After: w.position, Hour: Hour.At(p.Start()), Finest: p.Unit, SkipRollup: true, Entries: entries}
}

// write sends b and returns how many of its entries the store added.
func (w *copyWriter) write(ctx context.Context, b Batch) (added int64, err error) {
	position, err := w.Add(ctx, b)
	added = position - b.After
	switch {
	case err != nil:
		return 0, err
	case added <= 0:
		return 0, errNoProgress
	case added > int64(len(b.Entries)):
		return 0, ErrOvertaken
	}

	w.position = position
	return added, nil
}
