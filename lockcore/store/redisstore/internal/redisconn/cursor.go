package redisconn

import (
	"errors"
	"hash/maphash"
)

// A scan cursor is valid only on the server that issued it, because each server orders its keys and fields differently.
// After a failover or slot migration, the new server silently accepts the old cursor, skips some names, and repeats
// about as many. Duplicates therefore reveal that the server changed. A single server returns only a few duplicates,
// and only when its hash table shrinks.
//
// Counting duplicates can miss a server change that skips only a handful of names, but the alternatives are less reliable:
//
//   - Identifying the server with INFO fails on managed services that hide it.
//   - Watching for reconnects fails behind proxies that keep connections open across a failover.
//   - Comparing the count with HLEN fails if fields are added during the scan.

const (
	maxPasses = 3

	// Even a single server may return a few duplicates. When a scan is repeated, it therefore tolerates one duplicate
	// for every namesPerHarmlessRepeat names.
	namesPerHarmlessRepeat = 100
)

// ErrServersAlternate means that the server appeared to change during every pass of a scan, so the results may be incomplete.
var ErrServersAlternate = errors.New("scan results keep coming from different Redis servers: " +
	"try again after the failover, and check that the address leads only to the primary")

// PageReader reads and handles the page at a cursor. It passes each key or field to the found callback, and returns the
// next cursor.
type PageReader func(cursor uint64, found func(name string)) (next uint64, err error)

// ScanPages reads all pages of a SCAN or HSCAN and starts over if the server may have changed partway through. The read
// callback must therefore tolerate seeing a name more than once.
func ScanPages(read PageReader) error {
	for pass := range maxPasses {
		names, repeats, err := scanOnce(read)
		isHarmless := pass > 0 && repeats <= names/namesPerHarmlessRepeat
		if err != nil || repeats == 0 || isHarmless {
			return err
		}
	}
	return ErrServersAlternate
}

// scanOnce makes one pass over all pages. It returns the total number of names and the number of duplicates.
func scanOnce(read PageReader) (names, repeats int, err error) {
	seed := maphash.MakeSeed()
	seen := map[uint64]bool{} // hashes take less memory than names
	found := func(name string) {
		seen[maphash.String(seed, name)] = true
		names++
	}

	for cursor := uint64(0); ; {
		if cursor, err = read(cursor, found); err != nil || cursor == 0 {
			return names, names - len(seen), err
		}
	}
}
