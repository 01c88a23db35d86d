package boltstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/internal/waitline"
	"github.com/project-locks/gateway/ratelimit"
)

// A format 2 file has the buckets below. Numbers are big-endian, and times are Unix milliseconds unless noted.
//
//	leases  project (16 bytes) + key     → owner (16), fencing token (8), expiry (8), acquired at (8), holder length (1), holder
//	fences  project (16 bytes)           → last fencing token (8)
//	quotas  project (16) + counter (1)   → start of the minute (8), count (8), reserve count (8)
//	lines   project (16) + name          → expiry (8), waitline record
//	in_use  name                         → nothing; parts and revoked keys, see the inuse package
//	clock   "last"                       → time of the last write (8), in microseconds
//	meta    "format"                     → format version (8)
//
// Format 1 has only leases and fences. Its leases have no holder and store the deadline in place of the acquisition
// time. They aren't converted until they're renewed.
var (
	leasesBucket = []byte("leases")
	fencesBucket = []byte("fences")
	quotasBucket = []byte("quotas")
	linesBucket  = []byte("lines")
	inUseBucket  = []byte("in_use")
	clockBucket  = []byte("clock")
	clockKey     = []byte("last")
)

const (
	format1LeaseSize = 16 + 3*8
	leaseSize        = format1LeaseSize + 1 // without the holder
)

func leaseKey(project uuid.UUID, key string) []byte {
	return append(project[:], key...)
}

func quotaKey(k ratelimit.Key) []byte { return append(k.Project[:], byte(k.Counter)) }

// load reads the leases for the given keys and the project's last fencing token.
func load(tx *bbolt.Tx, project uuid.UUID, keys []string) (r waitline.Records, err error) {
	r.Leases = make([]lockcore.Lease, len(keys))
	for i, key := range keys {
		if r.Leases[i], err = decodeLease(tx.Bucket(leasesBucket).Get(leaseKey(project, key))); err != nil {
			return r, err
		}
	}
	r.LastFencingToken, err = decodeFence(tx.Bucket(fencesBucket).Get(project[:]))
	return r, err
}

func saveFence(tx *bbolt.Tx, project uuid.UUID, fence int64) error {
	return tx.Bucket(fencesBucket).Put(project[:], appendInts(nil, fence))
}

// saveLease writes a lease, or deletes its record if lease is the zero value.
func saveLease(tx *bbolt.Tx, project uuid.UUID, key string, lease lockcore.Lease) error {
	if lease == (lockcore.Lease{}) {
		return tx.Bucket(leasesBucket).Delete(leaseKey(project, key))
	}
	return tx.Bucket(leasesBucket).Put(leaseKey(project, key), encodeLease(lease))
}

func encodeLease(l lockcore.Lease) []byte {
	b := append(make([]byte, 0, leaseSize+len(l.Holder)), l.Owner[:]...)
	b = appendInts(b, l.FencingToken, l.ExpiresAt.UnixMilli(), l.AcquiredAt.UnixMilli())
	return append(append(b, byte(len(l.Holder))), l.Holder...) //nolint:gosec // a holder has at most 128 bytes
}

func decodeLease(b []byte) (lockcore.Lease, error) {
	if b == nil {
		return lockcore.Lease{}, nil
	}

	isFormat1 := len(b) == format1LeaseSize
	isFormat2 := len(b) >= leaseSize && len(b) == leaseSize+int(b[format1LeaseSize])
	if !isFormat1 && !isFormat2 {
		return lockcore.Lease{}, fmt.Errorf("lease record has an invalid length of %d bytes", len(b))
	}

	l := lockcore.Lease{
		Owner:        uuid.UUID(b[:16]),
		FencingToken: decodeInt(b[16:]),
		ExpiresAt:    time.UnixMilli(decodeInt(b[24:])).UTC(),
		AcquiredAt:   time.UnixMilli(decodeInt(b[32:])).UTC(),
	}
	if isFormat1 {
		l.AcquiredAt = l.AcquiredAt.Add(-lockcore.MaxLifetime) // format 1 stores the deadline in this field
	} else {
		l.Holder = string(b[leaseSize:])
	}

	if l.FencingToken <= 0 {
		return lockcore.Lease{}, errors.New("lease record has no fencing token")
	}
	return l, nil
}

func decodeFence(b []byte) (int64, error) {
	if b == nil {
		return 0, nil
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("fencing token record has %d bytes, want 8", len(b))
	}
	return decodeInt(b), nil
}

func encodeWindow(w ratelimit.Window) []byte {
	return appendInts(nil, w.Start.UnixMilli(), w.Count, w.Reserve)
}

func decodeWindow(b []byte) (ratelimit.Window, error) {
	if len(b) != 3*8 {
		return ratelimit.Window{}, fmt.Errorf("quota record has %d bytes, want 24", len(b))
	}
	return ratelimit.Window{Start: time.UnixMilli(decodeInt(b)).UTC(), Count: decodeInt(b[8:]), Reserve: decodeInt(b[16:])}, nil
}

func appendInts(b []byte, numbers ...int64) []byte {
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, uint64(n)) //nolint:gosec // never negative
	}
	return b
}

func decodeInt(b []byte) int64 { return int64(binary.BigEndian.Uint64(b)) } //nolint:gosec // written by encodeLease
