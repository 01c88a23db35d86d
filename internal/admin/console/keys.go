package console

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/keys"
)

const maxKeys = 50

// KeyTable is a list of keys on a page.
type KeyTable struct {
	Rows    []KeyRow
	More    int       // number of keys that aren't shown
	Since   time.Time // keys that weren't used since then are missing
	Lacks   []string  // other reasons why keys may be missing
	Problem error     // why the list can't be read
}

// KeyRow is a key with its state.
type KeyRow struct {
	keys.Row
	In     Project
	Status string
}

// allKeys returns the keys of all projects. Callers share the list, so they must not change its rows.
func (c *Console) allKeys(ctx context.Context) (keys.List, error) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	return c.keyList.get(struct{}{}, func() (keys.List, error) { return c.Keys(ctx) })
}

// readKeys returns the keys of a project, the most recently used first.
func (c *Console) readKeys(ctx context.Context, project uuid.UUID) KeyTable {
	all, err := c.allKeys(ctx)
	if err != nil {
		return KeyTable{Problem: err}
	}

	list := all.Of(project)
	slices.SortStableFunc(list.Rows, func(a, b keys.Row) int { return lastUse(b).Compare(lastUse(a)) })
	return c.keyTable(list, maxKeys)
}

// keyTable returns the first keys of a list, up to a limit.
func (c *Console) keyTable(list keys.List, limit int) KeyTable {
	shown := min(len(list.Rows), limit)
	table := KeyTable{More: len(list.Rows) - shown, Since: list.Since.UTC(), Lacks: list.Lacks()}
	for _, row := range list.Rows[:shown] {
		table.Rows = append(table.Rows, KeyRow{Row: row, In: c.named(row.ProjectID), Status: row.State(time.Now())})
	}
	return table
}

// lastUse returns the last use of a key, or the zero time.
func lastUse(row keys.Row) time.Time {
	if row.LastUsed == nil {
		return time.Time{}
	}
	return *row.LastUsed
}
