package redisconn

import (
	"errors"
	"hash/maphash"
)

// A cursor is valid only on its own server, because each server keeps names in a random order of its own. After a failover
// or the move of a slot, the new server accepts the old cursor without an error. It then skips some names, and repeats about
// as many. So repeated names reveal the change. One server repeats only a few, and only when its table shrinks.
//
// The other signs are less reliable: services hide INFO, their proxies keep connections open through a failover, and new
// fields distort a comparison with HLEN. This one can miss a change that skips only a handful of names.

const (
	maxPasses = 3

	// Redis allows any scan to repeat names. So after the first pass, one repeat among this many names is harmless.
	namesPerHarmlessRepeat = 100
)

// ErrServersAlternate means that no pass of a scan is known to be complete.
var ErrServersAlternate = errors.New("the pages of a scan keep coming from different Redis servers: " +
	"try again after the failover, and check that the address leads only to the primary")

// PageReader reads and handles the page at a cursor. It calls found with each key or field, and returns the next cursor.
type PageReader func(cursor uint64, found func(name string)) (next uint64, err error)

// ScanPages reads all pages of a SCAN or HSCAN, and reads them again if the server may have changed in between. So
// handling a name twice has to be harmless.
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

// scanOnce reads all pages. It returns how many names they had, and how many of those had come before.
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
