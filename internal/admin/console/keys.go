package console

import (
	"context"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/records/keys"
)

const maxKeys = 50

// KeyTable is a list of API keys on a page.
type KeyTable struct {
	Rows    []KeyRow
	More    int       // number of keys that aren't shown
	Since   time.Time // keys not used since this time are omitted
	Caveats []string  // other reasons why keys may be missing
	Problem error     // why the list can't be read
}

// KeyRow is an API key and its state.
type KeyRow struct {
	keys.Row
	InProject Project
	Status    string
}

// allKeys returns the keys of all projects. The list is shared, so callers must not modify its rows.
func (c *Console) allKeys(ctx context.Context) (keys.List, error) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()
	return c.keyList.Get(struct{}{}, func() (keys.List, error) { return c.Keys(ctx) })
}

// usedKeys returns a table of one project's API keys, most recently used first. Keys in the issued slice have their own
// table, so usedKeys leaves them out and only updates their last-use information.
func (c *Console) usedKeys(list keys.List, issued []IssuedKey) KeyTable {
	list.Rows = slices.DeleteFunc(list.Rows, func(row keys.Row) bool {
		i := slices.IndexFunc(issued, func(key IssuedKey) bool { return key.ID == row.KeyID })
		if i >= 0 {
			issued[i].addUse(row)
		}
		return i >= 0
	})

	slices.SortStableFunc(list.Rows, func(a, b keys.Row) int { return lastUse(b).Compare(lastUse(a)) })
	return c.keyTable(list, maxKeys)
}

// addBudgets sets each key's Budget, and returns the reasons why usage may be missing.
func (c *Console) addBudgets(ctx context.Context, issued []IssuedKey) (caveats []string) {
	ctx, cancel := context.WithTimeout(ctx, usageTimeout)
	defer cancel()

	rows := make([]keys.Row, len(issued))
	for i, key := range issued {
		rows[i].ProjectID = key.Project
		rows[i].KeyID = key.ID
	}
	caveats = keys.AddBudgets(ctx, c.KeyUsage, c.Policy(), rows)
	for i, row := range rows {
		issued[i].Budget = row.LimitsText()
	}
	return caveats
}

func (k *IssuedKey) addUse(row keys.Row) {
	k.LastUsed = row.LastUsed
	wasRefused := row.StillTried || (row.LastUsed != nil && !k.Revoked && !k.IsLive(*row.LastUsed))
	if wasRefused && row.IsInUse(time.Now()) && k.Status != "ok" {
		k.Status += ", still tried"
	}
}

// keyTable returns a table of the first limit keys in list.
func (c *Console) keyTable(list keys.List, limit int) KeyTable {
	shown := min(len(list.Rows), limit)
	table := KeyTable{More: len(list.Rows) - shown, Since: list.Since.UTC(), Caveats: list.Caveats()}
	for _, row := range list.Rows[:shown] {
		table.Rows = append(table.Rows, KeyRow{Row: row, InProject: c.projectByID(row.ProjectID), Status: row.State(time.Now())})
	}
	return table
}

// lastUse returns when the key was last used, or the zero time if that is unknown.
func lastUse(row keys.Row) time.Time {
	if row.LastUsed == nil {
		return time.Time{}
	}
	return *row.LastUsed
}
