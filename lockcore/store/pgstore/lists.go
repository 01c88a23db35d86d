package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// Lists implements history.UsageAndListsStorage.
func (h *historyTables) Lists() lists.Storage { return listTable{h} }

// listTable implements lists.Storage.
type listTable struct{ tables *historyTables }

// Rows implements lists.Storage. An empty group selects the whole list.
func (l listTable) Rows(ctx context.Context, list, group string) (rows []lists.Row, err error) {
	var row lists.Row
	var value string
	err = l.tables.send(ctx, func(b *pgx.Batch) {
		var query *pgx.QueuedQuery
		if group == "" {
			query = b.Queue(`SELECT grp, name, value::text FROM gateway_audit.lists WHERE list = $1`, list)
		} else {
			query = b.Queue(`SELECT grp, name, value::text FROM gateway_audit.lists WHERE list = $1 AND grp = $2`, list, group)
		}
		eachRow(query, []any{&row.Group, &row.Name, &value}, func() {
			row.Value = []byte(value)
			rows = append(rows, row)
		})
	})
	return rows, err
}

// Get implements lists.Storage. It uses a single query that returns one row per key, in order.
func (l listTable) Get(ctx context.Context, list string, keys []lists.Key) (values [][]byte, err error) {
	var groups, names []string
	for _, key := range keys {
		groups = append(groups, key.Group)
		names = append(names, key.Name)
	}

	err = l.tables.send(ctx, func(b *pgx.Batch) {
		b.Queue(`SELECT (SELECT value::text FROM gateway_audit.lists l WHERE (l.list, l.grp, l.name) = ($1, k.grp, k.name))
			FROM unnest($2::text[], $3::text[]) WITH ORDINALITY k (grp, name, position) ORDER BY position`,
			list, groups, names).Query(func(rows pgx.Rows) (err error) {
			values, err = pgx.CollectRows(rows, pgx.RowTo[[]byte])
			return err
		})
	})
	return values, err
}

// Swap implements lists.Storage. It passes the changes, as one array per field, to the SQL function swap_rows in
// history/migrations/lists.
func (l listTable) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) (outcomes []lists.Outcome, err error) {
	var groups, names, olds, news []string
	for _, c := range changes {
		groups = append(groups, c.Group)
		names = append(names, c.Name)
		olds = append(olds, string(c.Old))
		news = append(news, string(c.New))
	}

	err = l.tables.send(ctx, func(b *pgx.Batch) {
		b.Queue(`SELECT gateway_audit.swap_rows($1, $2, $3, $4, $5, $6, $7)`, list, perGroup, lists.MaxRows, groups, names, olds, news).
			QueryRow(func(row pgx.Row) error { return row.Scan(&outcomes) })
	})
	return outcomes, err
}

func (l listTable) Put(ctx context.Context, list string, row lists.Row) error {
	return l.tables.send(ctx, func(b *pgx.Batch) {
		b.Queue(`INSERT INTO gateway_audit.lists VALUES ($1, $2, $3, $4::text::json) ON CONFLICT (list, grp, name) DO UPDATE SET value = excluded.value`,
			list, row.Group, row.Name, string(row.Value))
	})
}
