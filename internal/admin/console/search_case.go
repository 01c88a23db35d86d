package console

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/lockkey"
	"github.com/project-locks/gateway/lockcore"
)

// caseScan is how many locks each read examines in a search that ignores case.
const caseScan = 250

// readIgnoringCase returns the projects' held locks whose names start with the search text in any mix of cases. It
// may return a lock twice.
//
// Stores can only list an exact prefix. So it lists the lowercase text, which finds the usual names however many locks
// there are, and examines the first locks under both cases of the first letter.
func (c *Console) readIgnoringCase(ctx context.Context, projects []uuid.UUID, search string) []Row {
	if search == "" || !lockkey.IsPrefix(search) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()

	lower := strings.ToLower(search)
	prefixes := slices.Compact([]string{lower, lower[:1], strings.ToUpper(lower[:1])})
	found := make([][]Row, len(projects))
	var all sync.WaitGroup
	for i, project := range projects {
		all.Go(func() {
			found[i] = slices.DeleteFunc(c.readPrefixes(ctx, project, prefixes), func(row Row) bool {
				return !strings.HasPrefix(strings.ToLower(row.Key), lower)
			})
		})
	}
	all.Wait()
	return slices.Concat(found...)
}

// readPrefixes returns the first locks under each prefix. It skips the reads that fail.
func (c *Console) readPrefixes(ctx context.Context, id uuid.UUID, prefixes []string) (rows []Row) {
	project := c.projectByID(id)
	for _, prefix := range prefixes {
		d, err := c.peek(ctx, id, lockcore.Command{Op: lockcore.List, Key: prefix, Limit: caseScan})
		if err != nil || d.Page == nil {
			continue
		}

		for _, lock := range d.Page.Locks {
			rows = append(rows, Row{Project: project, Key: lock.Key, Lease: Lease{Result: lock.Result, At: d.At}})
		}
	}
	return rows
}
