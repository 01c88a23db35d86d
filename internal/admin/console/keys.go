package console

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/keys"
)

const maxKeys = 50

// ProjectKeys are the keys on a project's page.
type ProjectKeys struct {
	Rows    []KeyRow // the latest use first
	More    int      // number of keys that aren't shown
	Since   time.Time
	Lacks   []string
	Problem error
}

// KeyRow is a key with its state.
type KeyRow struct {
	keys.Row
	Status string
}

func (c *Console) readKeys(ctx context.Context, project uuid.UUID) ProjectKeys {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	all, err := c.keyList.get(struct{}{}, func() (keys.List, error) { return c.Keys(ctx) })
	if err != nil {
		return ProjectKeys{Problem: err}
	}

	list := all.Of(project)
	slices.SortStableFunc(list.Rows, func(a, b keys.Row) int { return lastUse(b).Compare(lastUse(a)) })

	shown := ProjectKeys{More: max(0, len(list.Rows)-maxKeys), Since: list.Since.UTC(), Lacks: list.Lacks()}
	for _, row := range list.Rows[:len(list.Rows)-shown.More] {
		shown.Rows = append(shown.Rows, KeyRow{row, row.State(time.Now())})
	}
	return shown
}

// lastUse returns the last use of a key, or the zero time.
func lastUse(row keys.Row) time.Time {
	if row.LastUsed == nil {
		return time.Time{}
	}
	return *row.LastUsed
}
