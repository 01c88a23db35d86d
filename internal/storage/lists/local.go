package lists

import (
	"context"
	"strconv"

	"github.com/project-locks/gateway/internal/storage/kv"
)

// InMemory returns an empty Storage for one gateway.
func InMemory() Storage { return FromKV(kv.InMemory()) }

// FromKV returns a Storage backed by db. The "list:NAME" bucket holds the rows. The "list:NAME:sizes" bucket holds each
// group's row count, with the list's total under the key "/".
func FromKV(db kv.DB) Storage { return localStorage{db} }

type localStorage struct{ db kv.DB }

const wholeList = "/"

func bucketOf(list string) string { return "list:" + list }

func (l localStorage) Rows(_ context.Context, list, group string) (rows []Row, err error) {
	err = l.db.View(func(tx kv.Tx) {
		tx.Each(bucketOf(list), func(text, value string) {
			if key := ParseKey(text); group == "" || key.Group == group {
				rows = append(rows, Row{key, []byte(value)})
			}
		})
	})
	return rows, err
}

func (l localStorage) Get(_ context.Context, list string, keys []Key) ([][]byte, error) {
	values := make([][]byte, len(keys))
	return values, l.db.View(func(tx kv.Tx) {
		for i, key := range keys {
			if value := tx.Get(bucketOf(list), key.String()); value != "" {
				values[i] = []byte(value)
			}
		}
	})
}

func (l localStorage) Swap(_ context.Context, list string, perGroup int, changes []Change) ([]Outcome, error) {
	outcomes := make([]Outcome, len(changes))
	return outcomes, l.db.Update(func(tx kv.Tx) {
		for i, change := range changes {
			outcomes[i] = swap(tx, bucketOf(list), perGroup, change)
		}
	})
}

// swap applies one change if the row still has its old value, and updates the row counts.
func swap(tx kv.Tx, bucket string, perGroup int, c Change) Outcome {
	sizes := bucket + ":sizes"
	switch {
	case tx.Get(bucket, c.String()) != string(c.Old):
		return Outdated
	case len(c.Old) == 0:
		if sizeOf(tx, sizes, c.Group) >= perGroup || sizeOf(tx, sizes, wholeList) >= MaxRows {
			return NoSpace
		}
		resize(tx, sizes, c.Group, +1)
	case len(c.New) == 0:
		resize(tx, sizes, c.Group, -1)
	}

	tx.Put(bucket, c.String(), string(c.New))
	return Applied
}

func sizeOf(tx kv.Tx, sizes, group string) int {
	size, _ := strconv.Atoi(tx.Get(sizes, group)) // 0 if it's missing
	return size
}

// resize adjusts the row counts of both the group and the whole list.
func resize(tx kv.Tx, sizes, group string, by int) {
	for _, key := range []string{group, wholeList} {
		text := ""
		if size := sizeOf(tx, sizes, key) + by; size > 0 {
			text = strconv.Itoa(size)
		}
		tx.Put(sizes, key, text)
	}
}

func (l localStorage) Put(_ context.Context, list string, row Row) error {
	return l.db.Update(func(tx kv.Tx) { tx.Put(bucketOf(list), row.String(), string(row.Value)) })
}
