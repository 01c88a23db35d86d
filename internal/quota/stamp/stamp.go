// Package stamp lets an app count a request only once if it came through a gateway that shares the app's usage.
//
// The gateway stamps each request that it has counted with a signed [Tally]. The app then skips what the tally lists.
// Without a valid stamp, the app counts the request as usual, and a stamp exempts at most one request from counting.
// It grants no access.
//
// A stamp is the base64url form of these fields. Numbers without a size are varints.
//
//	sender     8 bytes, random for each process
//	sequence   counts the sender's stamps
//	time       Unix seconds
//	flags      1 byte
//	counts     for each limit, its 4-byte id and its count
//	signature  16 bytes of an HMAC-SHA256 over the fields above and the [Request]
//
// To change this format, also change the name of the list that stores the key.
package stamp

import (
	"encoding/binary"

	"github.com/google/uuid"
)

// Tally is what a gateway has counted for a request, or will count once it has the response.
type Tally struct {
	Project  uuid.UUID // uuid.Nil for an anonymous request
	IsBilled bool      // true if the request is recorded as usage
	IsPriced bool      // true if its credits are recorded too
	Counts   []Count
}

// Count is the state of a limit after the request was admitted.
type Count struct {
	Limit uint32 // identifies the limit's counter within the project
	Used  int64
}

// IsEmpty reports whether nothing was counted.
func (t *Tally) IsEmpty() bool { return t.Project == uuid.Nil && len(t.Counts) == 0 }

// Used returns the count of a limit, if the tally has one.
func (t *Tally) Used(limit uint32) (used int64, isCounted bool) {
	for _, count := range t.Counts {
		if count.Limit == limit {
			return count.Used, true
		}
	}
	return 0, false
}

// Request is what a stamp is valid for, besides its project.
type Request struct {
	ID     string
	Method string
	Target []byte // the path and query, as the gateway forwards them
}

const (
	flagBilled = 1 << iota
	flagPriced
)

// origin says who issued a stamp, and when.
type origin struct {
	sender   uint64
	sequence uint64
	time     int64
}

// appendFields appends everything in a stamp but the signature.
func appendFields(b []byte, from origin, t *Tally) []byte {
	b = binary.BigEndian.AppendUint64(b, from.sender)
	b = binary.AppendUvarint(b, from.sequence)
	b = binary.AppendVarint(b, from.time)

	var flags byte
	if t.IsBilled {
		flags |= flagBilled
	}
	if t.IsPriced {
		flags |= flagPriced
	}
	b = append(b, flags)

	for _, count := range t.Counts {
		b = binary.BigEndian.AppendUint32(b, count.Limit)
		b = binary.AppendVarint(b, count.Used)
	}
	return b
}

// readFields is the inverse of appendFields. It trusts its input, so check the signature first.
func readFields(b []byte, t *Tally) (from origin) {
	var size int
	from.sender, b = binary.BigEndian.Uint64(b), b[8:]
	from.sequence, size = binary.Uvarint(b)
	b = b[size:]
	from.time, size = binary.Varint(b)
	b = b[size:]

	t.IsBilled = b[0]&flagBilled != 0
	t.IsPriced = b[0]&flagPriced != 0

	for b = b[1:]; len(b) > 0; b = b[4+size:] {
		count := Count{Limit: binary.BigEndian.Uint32(b)}
		count.Used, size = binary.Varint(b[4:])
		t.Counts = append(t.Counts, count)
	}
	return from
}
