package jobs

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// Read returns all job rows, for passing to [Add].
func Read(ctx context.Context, from lists.Storage) ([]lists.Row, error) {
	return from.Rows(ctx, listName, "")
}

// Add merges rows from another storage into the given one. It keeps each job's latest runs, so it's idempotent.
func Add(ctx context.Context, to lists.Storage, rows []lists.Row) error {
	parts := map[lists.Key]record{}
	for _, row := range rows {
		if r := parse(row.Value); r.isWatched() {
			r.Start = runStart{} // the copy will never get this run's result and would assume that the worker died
			parts[row.Key] = r
		}
	}

	refused, err := lists.Merge(ctx, to, listName, PerProject, slices.Collect(maps.Keys(parts)), func(key lists.Key, old []byte) []byte {
		return parse(old).with(parts[key]).encode()
	})
	if err == nil && len(refused) > 0 {
		return fmt.Errorf("the target has no capacity to watch %d of the jobs: remove retired ones there with gateway jobs forget", len(refused))
	}
	return err
}
