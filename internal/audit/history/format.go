package history

import (
	"encoding/binary"
	"errors"
	"hash/fnv"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

const (
	chunkEvents  = 32       // maximum number of events in a chunk
	maxChunkSize = 16 << 20 // bytes after decompression
)

// dictionary is the zstd dictionary, which lets even a single-event chunk compress well. It's part of the format, so it
// must never change.
const dictionary = `"user_id":"","operation":"forward","method":"GET","path":"/","route":"","upstream":"","status":409,"code":"lock_held",` +
	`"requested_by":"","operation":"release","status":204,"operation":"renew","status":200,` +
	`{"request_id":"","time":"202Z","project_id":"","key_id":"","credential_kind":"service_role","operation":"acquire","lock_key":"",` +
	`"owner":"","holder":"","acquired_at":"202Z","ttl_seconds":30,"status":201,"fencing_token":1,"expires_at":"202Z","quota_used":,` +
	`"quota_limit":600,"duration_ms":0.,"client":"10.","gateway":"gateway-`

// Both constructors fail only for invalid options.
var (
	compressor = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderDictRaw(1, []byte(dictionary)),
			zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(64<<10), zstd.WithEncoderConcurrency(1))
		return e
	})
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderDictRaw(1, []byte(dictionary)), zstd.WithDecoderMaxMemory(maxChunkSize))
		return d
	})
)

// errDamaged means that the stored data is corrupt.
var errDamaged = errors.New("it has a damaged record")

// encode returns the chunk records for entries, followed by the index records sorted by key.
func encode(entries []*audit.Entry, packed bool) (records []Record) {
	index := make(map[int64][]byte, 2*len(entries))
	var lines, compressed []byte
	var keys []int64
	for chunk := range slices.Chunk(entries, chunkEvents) {
		lines = lines[:0]
		keys = keys[:0]
		for _, e := range chunk {
			lines = append(lines, e.Line...)
			keys = append(keys, termKey(e.ProjectID, e.LockKey), termKey(e.ProjectID, ""))
			for _, id := range e.IDs() {
				if id != "" {
					keys = append(keys, requestKey(id))
				}
			}
		}

		first, last := timesOf(chunk)
		compressed = compressor().EncodeAll(lines, compressed[:0])
		records = append(records, Record{last, slices.Clone(compressed)})

		// Index the chunk under each of its keys. A posting holds the chunk's end time and its time span.
		posting := binary.AppendVarint(binary.AppendVarint(nil, last), last-first)
		keys = append(keys, termKey("", ""))
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			index[key] = append(index[key], posting...)
		}
	}

	if packed {
		return append(records, pack(index)...)
	}
	for _, key := range slices.Sorted(maps.Keys(index)) {
		records = append(records, Record{key, index[key]})
	}
	return records
}

// timesOf returns the earliest and latest end times of the entries, in Unix microseconds.
func timesOf(entries []*audit.Entry) (first, last int64) {
	first = math.MaxInt64
	for _, e := range entries {
		end := e.End().UnixMicro()
		first = min(first, end)
		last = max(last, end)
	}
	return first, last
}

// termKey returns a lock's index key. If name is empty, it returns the project's key. If scope is also empty, it
// returns the key under which every event is indexed.
func termKey(scope, name string) int64 {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(scope)) // never fails
	_, _ = hash.Write([]byte(name))
	return -1 - int64(hash.Sum64()&(1<<48-1))
}

// requestKey returns the index key for any kind of ID.
func requestKey(id string) int64 { return termKey("request", requestid.Canonical(id)) }

// chunk is a chunk's index entry. Key is the end time of its last event.
type chunk struct {
	Address
	first int64 // end time of its first event
}

// indexAddress returns where the segment keeps an index key.
func (s Segment) indexAddress(key int64) Address {
	if s.isPacked() {
		key, _ = bucketOf(key)
	}
	return Address{s.Name, key}
}

// decodeIndex returns the chunks that an index key refers to. value is what was read at the key's indexAddress.
func (s Segment) decodeIndex(key int64, value []byte) (chunks []chunk, ok bool) {
	if s.isPacked() {
		_, tag := bucketOf(key)
		if value, ok = unpack(value, tag); !ok {
			return nil, false
		}
	}

	for len(value) > 0 {
		last, n := binary.Varint(value)
		span, m := binary.Varint(value[max(n, 0):])
		if n <= 0 || m <= 0 {
			return nil, false
		}
		chunks = append(chunks, chunk{Address{s.Name, last}, last - span})
		value = value[n+m:]
	}
	return chunks, true
}
