package boltstore

import (
	"cmp"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/kv"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// Lists implements history.UsageAndListsStorage.
func (f *historyFile) Lists() lists.Storage { return lists.FromKV(kvFile{f.rows}) }

// Usage implements history.UsageAndListsStorage.
func (f *historyFile) Usage() usage.Storage { return usage.FromKV(kvFile{f.rows}) }

// kvFile implements kv.DB. Usage and lists have their own file so that they survive if the history file is deleted.
type kvFile struct{ file *historyFile }

func (f kvFile) View(do func(kv.Tx)) error { return f.run((*bbolt.DB).View, do) }

func (f kvFile) Update(do func(kv.Tx)) error { return f.run((*bbolt.DB).Update, do) }

func (f kvFile) run(begin func(*bbolt.DB, func(*bbolt.Tx) error) error, do func(kv.Tx)) error {
	return f.file.run(begin, func(tx *bbolt.Tx) error {
		rows := &kvTx{tx: tx}
		do(rows)
		return rows.err
	})
}

// kvTx implements kv.Tx.
type kvTx struct {
	tx  *bbolt.Tx
	err error // the first error
}

func (t *kvTx) Get(bucket, key string) string {
	if b := t.tx.Bucket([]byte(bucket)); b != nil {
		return string(b.Get([]byte(key)))
	}
	return ""
}

func (t *kvTx) Put(bucket, key, value string) {
	b, err := t.tx.CreateBucketIfNotExists([]byte(bucket))
	switch {
	case err != nil:
	case value == "":
		err = b.Delete([]byte(key))
	default:
		err = b.Put([]byte(key), []byte(value))
	}
	t.err = cmp.Or(t.err, err)
}

func (t *kvTx) Each(bucket string, visit func(key, value string)) {
	b := t.tx.Bucket([]byte(bucket))
	if b == nil {
		return
	}
	cursor := b.Cursor()
	for key, value := cursor.First(); key != nil; key, value = cursor.Next() {
		visit(string(key), string(value))
	}
}

func (t *kvTx) Drop(bucket string) {
	if t.tx.Bucket([]byte(bucket)) != nil {
		t.err = cmp.Or(t.err, t.tx.DeleteBucket([]byte(bucket)))
	}
}
