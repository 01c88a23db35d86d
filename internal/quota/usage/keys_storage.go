package usage

import (
	"context"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// ofKeys returns the part of l that holds the usage of keys.
func (l Location) ofKeys() Location { return Location{keyStorage{l.Usage}, keyLists{l.Lists}} }

// keyStorage presents the keys' days and months as ordinary ones. It has no hours, terms or ChangeLog.
type keyStorage struct{ Storage }

var _ ServerClock = keyStorage{}

var (
	keyUnits   = map[Unit]Unit{Hour: keyDay, Day: keyDay, Month: keyMonth}
	plainUnits = map[Unit]Unit{keyDay: Day, keyMonth: Month}
)

func (s keyStorage) Add(ctx context.Context, b Batch) (int64, error) {
	b.Finest = keyUnits[b.Finest]
	b.IsLogged = false
	return s.Storage.Add(ctx, b)
}

func (s keyStorage) Periods(ctx context.Context) (found []Summary, err error) {
	all, err := s.Storage.Periods(ctx)
	for _, summary := range all {
		if unit, isOfKeys := plainUnits[summary.Unit]; isOfKeys {
			summary.Unit = unit
			found = append(found, summary)
		}
	}
	return found, err
}

func (s keyStorage) Read(ctx context.Context, selection Selection, visit func(Period, Entry)) error {
	renamed := make([]Period, len(selection.Periods))
	for i, p := range selection.Periods {
		renamed[i] = Period{keyUnits[p.Unit], p.start}
	}

	selection.Periods = renamed
	return s.Storage.Read(ctx, selection, func(p Period, e Entry) { visit(Period{plainUnits[p.Unit], p.start}, e) })
}

func (s keyStorage) Remove(ctx context.Context, p Period) error {
	return s.Storage.Remove(ctx, Period{keyUnits[p.Unit], p.start})
}

func (s keyStorage) TermsMonths(context.Context) ([]Period, error) { return nil, nil }

func (s keyStorage) ServerTime(ctx context.Context) (time.Time, error) {
	return RetentionTime(ctx, s.Storage)
}

// keyLists gives the keys an origin, heartbeats and gaps of their own, so that none of theirs can hold back a bill.
type keyLists struct{ all lists.Storage }

const keyListSuffix = "_of_keys"

func (l keyLists) Rows(ctx context.Context, list, group string) ([]lists.Row, error) {
	return l.all.Rows(ctx, list+keyListSuffix, group)
}

func (l keyLists) Get(ctx context.Context, list string, keys []lists.Key) ([][]byte, error) {
	return l.all.Get(ctx, list+keyListSuffix, keys)
}

func (l keyLists) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	return l.all.Swap(ctx, list+keyListSuffix, perGroup, changes)
}

func (l keyLists) Put(ctx context.Context, list string, row lists.Row) error {
	return l.all.Put(ctx, list+keyListSuffix, row)
}
