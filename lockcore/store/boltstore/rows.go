package boltstore

import (
	"cmp"

	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/kv"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// Lists implements history.Host.
func (f *historyFile) Lists() lists.Storage { return lists.In(rowsFile{f.rows}) }

// Usage implements history.Host.
func (f *historyFile) Usage() usage.Storage { return usage.In(rowsFile{f.rows}) }

// rowsFile implements kv.DB. Usage and lists have their own file so that they survive if the history file is deleted.
type rowsFile struct{ file *historyFile }

func (r rowsFile) View(do func(kv.Tx)) error { return r.run((*bbolt.DB).View, do) }

func (r rowsFile) Update(do func(kv.Tx)) error { return r.run((*bbolt.DB).Update, do) }

func (r rowsFile) run(begin func(*bbolt.DB, func(*bbolt.Tx) error) error, do func(kv.Tx)) error {
	return r.file.run(begin, func(tx *bbolt.Tx) error {
		rows := &rowsTx{tx: tx}
		do(rows)
		return rows.err
	})
}

// rowsTx implements kv.Tx.
type rowsTx struct {
	tx  *bbolt.Tx
	err error // the first error
}

func (r *rowsTx) Get(bucket, key string) string {
	if b := r.tx.Bucket([]byte(bucket)); b != nil {
		return string(b.Get([]byte(key)))
	}
	return ""
}

func (r *rowsTx) Put(bucket, key, value string) {
	b, err := r.tx.CreateBucketIfNotExists([]byte(bucket))
	switch {
	case err != nil:
	case value == "":
		err = b.Delete([]byte(key))
	default:
		err = b.Put([]byte(key), []byte(value))
	}
	r.err = cmp.Or(r.err, err)
}

func (r *rowsTx) Each(bucket string, visit func(key, value string)) {
	b := r.tx.Bucket([]byte(bucket))
	if b == nil {
		return
	}
	cursor := b.Cursor()
	for key, value := cursor.First(); key != nil; key, value = cursor.Next() {
		visit(string(key), string(value))
	}
}

func (r *rowsTx) Drop(bucket string) {
	if r.tx.Bucket([]byte(bucket)) != nil {
		r.err = cmp.Or(r.err, r.tx.DeleteBucket([]byte(bucket)))
	}
}
