package pgstore

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// table has rows as they were loaded, and as they are now. A row that doesn't exist is zero.
type table[K, V comparable] map[K]versions[V]

type versions[V any] struct{ loaded, current V }

func (t table[K, V]) load(key K, row V) { t[key] = versions[V]{row, row} }
func (t table[K, V]) get(key K) V       { return t[key].current }
func (t table[K, V]) set(key K, row V)  { t[key] = versions[V]{t[key].loaded, row} }

// changed iterates over the rows that have to be saved.
func (t table[K, V]) changed(yield func(K, V) bool) {
	for key, row := range t {
		if row.current != row.loaded && !yield(key, row.current) {
			return
		}
	}
}

func (t table[K, V]) hasChanges() bool {
	for range t.changed {
		return true
	}
	return false
}

// array is a list of values that a statement gets as one argument, an SQL array.
type array struct{ pgtype.FlatArray[any] }

func (a array) add(value any) array {
	if id, ok := value.(uuid.UUID); ok {
		value = pgtype.UUID{Bytes: id, Valid: true} // pgx would otherwise format the UUID as text, and parse that again
	}
	return array{append(a.FlatArray, value)}
}

func keysOf[V any](projects map[uuid.UUID]V) (ids array) {
	for id := range projects {
		ids = ids.add(id)
	}
	return ids
}

// columns are the arguments of unnest: any number of rows, as one array per column.
type columns []array

func (c *columns) add(row ...any) {
	if *c == nil {
		*c = make(columns, len(row))
	}
	for i, value := range row {
		(*c)[i] = (*c)[i].add(value)
	}
}

// queue adds a statement with these arguments to a batch. Without rows, the statement never runs.
func (c columns) queue(b *pgx.Batch, sql string) *pgx.QueuedQuery {
	if c == nil {
		return &pgx.QueuedQuery{}
	}

	arguments := make([]any, len(c))
	for i, column := range c {
		arguments[i] = column
	}
	return b.Queue(sql, arguments...)
}

// eachRow makes a query scan each row of its result into targets, and then call do.
func eachRow(query *pgx.QueuedQuery, targets []any, do func()) {
	query.Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, targets, func() error {
			do()
			return nil
		})
		return err
	})
}

// intoUUID is a target that scans the bytes of a UUID, instead of its text.
func intoUUID(id *uuid.UUID) *[16]byte { return (*[16]byte)(id) }

// intoUTC is a target that scans a time in UTC, so that equal times are identical.
type intoUTC struct{ time *time.Time }

// ScanTimestamptz implements pgtype.TimestamptzScanner.
func (t intoUTC) ScanTimestamptz(value pgtype.Timestamptz) error {
	*t.time = value.Time.UTC()
	return nil
}
