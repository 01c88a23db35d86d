package history

import (
	"encoding/binary"
	"slices"
)

// The main cost to the database is the number of index records, about two per event. Under load, a batch's index
// records are therefore packed into a fixed number of buckets. The trade-off is that a search must read one record per
// batch until the segment is complete and its records are merged.
const (
	packEvents = 2048 // a batch with at least this many events goes into packed segments
	buckets    = 1024 // number of buckets; part of the format, so it must never change
	tagSize    = 4    // size of a tag in bytes
)

// bucketOf returns the key of the bucket for an index key, and the tag that identifies it there.
func bucketOf(key int64) (bucket int64, tag uint32) {
	return key%buckets - 1, uint32(key / buckets) //nolint:gosec // only its bits matter
}

// pack returns the buckets of an index, sorted by key.
func pack(index map[int64][]byte) []Record {
	records := make([]Record, buckets)
	for key, value := range index {
		bucket, tag := bucketOf(key)
		r := &records[buckets+bucket]
		r.Key = bucket
		r.Value = binary.BigEndian.AppendUint32(r.Value, tag)
		r.Value = binary.AppendVarint(r.Value, int64(len(value)))
		r.Value = append(r.Value, value...)
	}
	return slices.DeleteFunc(records, func(r Record) bool { return r.Value == nil })
}

// unpack returns the values with the given tag from one or more concatenated buckets. ok is false if the data is corrupt.
func unpack(packed []byte, tag uint32) (values []byte, ok bool) {
	for len(packed) > tagSize {
		size, n := binary.Varint(packed[tagSize:])
		rest := packed[tagSize+max(n, 0):]
		if size <= 0 || size > int64(len(rest)) {
			return nil, false
		}

		if binary.BigEndian.Uint32(packed) == tag {
			values = append(values, rest[:size]...)
		}
		packed = rest[size:]
	}
	return values, len(packed) == 0
}
