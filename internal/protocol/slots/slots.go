// Package slots defines the lock keys behind semaphores, which let several workers hold one key.
//
// Acquiring "build" with 3 slots takes one of the ordinary locks "build.slot-1" through "build.slot-3".
package slots

import (
	"strconv"
	"strings"
)

// Max is the highest slot number.
const Max = 100

const infix = ".slot-"

// Key returns the lock key of a slot. For slot 0, it returns the base key unchanged.
func Key(base string, slot int) string {
	if slot == 0 {
		return base
	}
	return base + infix + strconv.Itoa(slot)
}

// Prefix returns the common prefix of base's slot keys.
func Prefix(base string) string { return base + infix }

// Split is the inverse of Key. If key doesn't refer to a slot, it returns key and 0.
func Split(key string) (base string, slot int) {
	i := strings.LastIndex(key, infix)
	if i < 1 {
		return key, 0
	}

	digits := key[i+len(infix):]
	number, err := strconv.ParseUint(digits, 10, 8)
	if err != nil || number > Max || digits[0] == '0' {
		return key, 0
	}
	return key[:i], int(number)
}

// Range is the set of locks that can satisfy a request. It also determines which wait queue the request joins.
type Range struct {
	Base        string
	First, Last int // inclusive slot range; both are 0 for a plain lock
}

// RangeOf returns the Range for a request on key. count is the number of slots that the request specifies, or 0.
func RangeOf(key string, count int) Range {
	if count > 0 {
		return Range{Base: key, First: 1, Last: count}
	}
	base, slot := Split(key)
	return Range{Base: base, First: slot, Last: slot}
}

// LineName returns the name of the wait queue. All slots of a base key share one queue, whose name isn't a valid lock key
// and so can't collide with another lock's queue.
func (r Range) LineName() string {
	if r.First == 0 {
		return r.Base
	}
	return r.Base + infix + "*"
}

// Has reports whether a slot is in the range.
func (r Range) Has(slot int) bool { return r.First <= slot && slot <= r.Last }

// Keys returns the lock keys in the range.
func (r Range) Keys() []string {
	keys := make([]string, 0, r.Last-r.First+1)
	for slot := r.First; slot <= r.Last; slot++ {
		keys = append(keys, Key(r.Base, slot))
	}
	return keys
}
