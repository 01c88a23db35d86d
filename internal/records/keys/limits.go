package keys

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/lists"
)

// How many keys the list keeps.
const (
	perProject = 1000
	inAll      = 10_000

	// New keys are added first, and the longest unused ones are deleted afterwards. In between, memory and the store
	// may hold up to overdraft times the limits.
	overdraft = 2
)

const rowsPerCall = 100 // small, because lock requests wait while Redis runs a script

// surplus returns the keys that exceed the limits: those that were unused longest.
func surplus(all map[id]record) (keys []id) {
	latestFirst := slices.SortedFunc(maps.Keys(all), func(a, b id) int {
		if order := all[b].LastUsed.Compare(all[a].LastUsed); order != 0 {
			return order
		}
		return a.compare(b) // break ties by id, so that all gateways choose the same keys
	})

	kept := 0
	keptOf := map[uuid.UUID]int{}
	for _, key := range latestFirst {
		if kept == inAll || keptOf[key.project] == perProject {
			keys = append(keys, key)
			continue
		}
		kept++
		keptOf[key.project]++
	}
	return keys
}

func (i id) compare(other id) int {
	return cmp.Or(bytes.Compare(i.project[:], other.project[:]), strings.Compare(i.name, other.name))
}

// trim deletes the keys that exceed the limits from the stored list, and returns them. It takes unwritten uses into
// account, or a busy key could look unused. done is false if some rows stay because other gateways have changed them.
func trim(ctx context.Context, storage lists.Storage, unwritten map[id]record) (deleted []id, done bool, err error) {
	rows, err := storage.Rows(ctx, listName, "")
	if err != nil {
		return nil, false, err
	}

	values := make(map[id][]byte, len(rows))
	for _, row := range rows {
		values[idOf(row.Key)] = row.Value
	}

	var deletions []lists.Change
	for _, key := range surplus(combine(rows, unwritten)) {
		if values[key] != nil {
			deleted = append(deleted, key)
			deletions = append(deletions, lists.Change{Key: key.key(), Old: values[key]})
		}
	}

	done = true
	for some := range slices.Chunk(deletions, rowsPerCall) {
		outcomes, err := storage.Swap(ctx, listName, 0, some)
		if err != nil {
			return nil, false, err
		}
		done = done && !slices.Contains(outcomes, lists.Outdated)
	}
	return deleted, done, nil
}

// keepListed removes the records that the list doesn't show: damaged ones, and the surplus.
func keepListed(all map[id]record) {
	maps.DeleteFunc(all, func(_ id, r record) bool { return r.LastUsed.IsZero() })
	for _, key := range surplus(all) {
		delete(all, key)
	}
}
