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

// Add merges rows returned by [Read] into another storage. It keeps each job's latest runs, so adding the same rows
// twice has no further effect.
func Add(ctx context.Context, to lists.Storage, rows []lists.Row) error {
	parts := map[lists.Key]record{}
	for _, row := range rows {
		if r := parse(row.Value); r.isWatched() {
			r.Start = runStart{} // the target never gets this run's result, so its worker would seem to have died
			parts[row.Key] = r
		}
	}

	refused, err := lists.Merge(ctx, to, listName, PerProject, slices.Collect(maps.Keys(parts)), func(key lists.Key, old []byte) []byte {
		return parse(old).with(parts[key]).encode()
	})
	if err == nil && len(refused) > 0 {
		return fmt.Errorf("the target is at its job limit, so it can't watch %d of the jobs; remove retired ones there with gateway jobs forget", len(refused))
	}
	return err
}
