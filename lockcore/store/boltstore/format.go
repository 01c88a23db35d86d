package boltstore

import (
	"fmt"

	"go.etcd.io/bbolt"
)

// format is the number of the layout in records.go. Raise it for a change that an older gateway would misread.
// A file without a number has format 1 or 2.
const format = 2

var (
	metaBucket = []byte("meta")
	formatKey  = []byte("format")
)

// checkFormat returns an error if the file has a newer format.
func checkFormat(tx *bbolt.Tx) error {
	meta := tx.Bucket(metaBucket)
	if meta == nil {
		return nil
	}

	record := meta.Get(formatKey)
	if len(record) != 8 || decodeInt(record) < 1 {
		return fmt.Errorf("%w (its format number is invalid)", errDamaged)
	}
	if found := decodeInt(record); found > format {
		return fmt.Errorf("it has format %d, but this gateway only reads formats up to %d: run the newer gateway that wrote it", found, format)
	}
	return nil
}

// prepare creates the buckets that are missing, and records the format.
func prepare(tx *bbolt.Tx) error {
	for _, name := range [][]byte{leasesBucket, fencesBucket, quotasBucket, linesBucket, clockBucket, metaBucket} {
		if _, err := tx.CreateBucketIfNotExists(name); err != nil {
			return err
		}
	}
	return tx.Bucket(metaBucket).Put(formatKey, appendInts(nil, format))
}
