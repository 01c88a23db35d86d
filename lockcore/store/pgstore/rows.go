package pgstore

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// trackedRows holds the loaded and current versions of each row. The zero value represents a row that doesn't exist.
type trackedRows[K, V comparable] map[K]versions[V]

type versions[V any] struct{ loaded, current V }

func (t trackedRows[K, V]) load(key K, row V) { t[key] = versions[V]{row, row} }
func (t trackedRows[K, V]) get(key K) V       { return t[key].current }
func (t trackedRows[K, V]) set(key K, row V)  { t[key] = versions[V]{t[key].loaded, row} }

// changed iterates over the rows that have to be saved.
func (t trackedRows[K, V]) changed(yield func(K, V) bool) {
	for key, row := range t {
		if row.current != row.loaded && !yield(key, row.current) {
			return
		}
	}
}

func (t trackedRows[K, V]) hasChanges() bool {
	for range t.changed {
		return true
	}
	return false
}

// array is a list of values passed to a statement as a single SQL array argument.
type array struct{ pgtype.FlatArray[any] }

func (a array) add(value any) array {
	if id, ok := value.(uuid.UUID); ok {
		value = pgtype.UUID{Bytes: id, Valid: true} // otherwise pgx would convert the UUID to text and back
	}
	return array{append(a.FlatArray, value)}
}

func keysOf[V any](projects map[uuid.UUID]V) (ids array) {
	for id := range projects {
		ids = ids.add(id)
	}
	return ids
}

// columns holds rows as one array per column, to be passed to unnest.
type columns []array

func (c *columns) add(row ...any) {
	if *c == nil {
		*c = make(columns, len(row))
	}
	for i, value := range row {
		(*c)[i] = (*c)[i].add(value)
	}
}

// queue adds a statement to b with c as its arguments. If c has no rows, nothing is queued.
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

// eachRow arranges for each result row to be scanned into targets, and calls do after each one.
func eachRow(query *pgx.QueuedQuery, targets []any, do func()) {
	query.Query(func(rows pgx.Rows) error {
		_, err := pgx.ForEachRow(rows, targets, func() error {
			do()
			return nil
		})
		return err
	})
}

// intoUUID returns a scan target that reads a UUID as bytes rather than text.
func intoUUID(id *uuid.UUID) *[16]byte { return (*[16]byte)(id) }

// intoUTC is a scan target that converts a time to UTC, so that times can be compared with ==.
type intoUTC struct{ time *time.Time }

// ScanTimestamptz implements pgtype.TimestamptzScanner.
func (t intoUTC) ScanTimestamptz(value pgtype.Timestamptz) error {
	*t.time = value.Time.UTC()
	return nil
}
