package auth

import (
	"crypto/sha256"
	"time"

	"github.com/project-locks/gateway/internal/lru"
)

// This file handles the fetches that tokens cause by naming an unknown key. Anyone can send such a token, so both the
// number of fetches and the memory for unknown keys are limited.

const (
	demandInterval = 10 * time.Second // minimum time between fetches that tokens start
	maxUnknownKeys = 1000             // most unknown keys to remember per key set; a forgotten one counts as new again
)

// unknownKeys remembers the keys that the current set lacks.
type unknownKeys struct {
	// firstSeen maps each key to the number of fetches that had started when a token first named it. The names are
	// hashed, because a key id can be kilobytes long.
	firstSeen lru.Cache[[sha256.Size]byte, int]
	// withdrawn has the keys that earlier sets had. It's a separate cache, so that a flood of made-up ids can't evict them.
	withdrawn lru.Cache[keyName, struct{}]
}

func newUnknownKeys() unknownKeys {
	firstSeen := lru.NewUnlocked[[sha256.Size]byte, int](maxUnknownKeys)
	withdrawn := lru.NewUnlocked[keyName, struct{}](maxUnknownKeys)
	return unknownKeys{firstSeen, withdrawn}
}

// record records that a token names an unknown key, and returns how many fetches had started when a token first named it.
// started is the number of fetches so far. For a withdrawn key it returns 0, because an earlier fetch has already shown
// that the key is gone.
func (u unknownKeys) record(name keyName, started int) int {
	if u.withdrawn.Contains(name) {
		return 0
	}

	hash := sha256.Sum256([]byte(name.algorithm + " " + name.id))
	if first, known := u.firstSeen.Get(hash); known {
		return first
	}
	u.firstSeen.Add(hash, started)
	return started
}

// replace notes the keys that a new set has withdrawn.
func (u unknownKeys) replace(old *keyring, next keyring) {
	if old == nil {
		return
	}
	for name := range *old {
		if next[name] == nil {
			u.withdrawn.Add(name, struct{}{})
		}
	}
}

// lookUp implements issuerKeys. For a key that the set lacks, it asks for a fetch and waits for it briefly.
func (k *KeyURL) lookUp(name keyName) (*keyring, error) {
	if keys := k.current(); keys.has(name) {
		return keys, nil
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	if keys := k.current(); keys.has(name) { // a fetch may have ended just now
		return keys, nil
	}

	firstSeen := k.unknown.record(name, k.fetchesStarted)
	// Ask for a fetch, unless the one in flight started after the key was first seen. That one will show whether the
	// key exists.
	if k.inFlight == nil || k.fetchesStarted == firstSeen {
		k.requestFetch()
	}
	k.awaitFetch()

	// The set is conclusive if it has the key, or if its fetch started after the key was first seen. Otherwise the
	// client has to try again later.
	switch keys := k.current(); {
	case keys == nil:
		return nil, &Refusal{Reason: noKeysYet, Unavailable: true, RetryAfter: k.retryAfter()}
	case keys.has(name), k.lastGoodFetch > firstSeen:
		return keys, nil
	}
	return nil, &Refusal{Reason: keyMayBeNew, Unavailable: true, NewKey: true, RetryAfter: k.retryAfter()}
}

// suspect implements issuerKeys.
func (k *KeyURL) suspect() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.requestFetch()
	k.awaitFetch()
}

// requestFetch requests a fetch on behalf of a token. The fetch starts now if demandInterval allows it, and otherwise as soon
// as it does. The caller holds mu.
func (k *KeyURL) requestFetch() {
	if k.inFlight == nil && !time.Now().Before(k.nextDemand) {
		k.beginOnDemand()
	}

	// Wake KeyURL.run, which sends the request when the fetch is due.
	select {
	case k.demand <- struct{}{}:
	default: // another token has already asked
	}
}

// beginOnDemand is like begin, but also makes the next fetch for a token wait for demandInterval. The caller holds mu.
func (k *KeyURL) beginOnDemand() {
	if k.inFlight == nil {
		k.nextDemand = time.Now().Add(demandInterval)
		k.begin()
	}
}

// untilDemand returns the time until a token may start the next fetch.
func (k *KeyURL) untilDemand() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.inFlight != nil { // ask has already begun the fetch
		return 0
	}
	return time.Until(k.nextDemand)
}

// awaitFetch waits for the fetch in flight, until maxWait after its start. It releases mu meanwhile.
func (k *KeyURL) awaitFetch() {
	if fetch := k.inFlight; fetch != nil {
		k.mu.Unlock()
		defer k.mu.Lock()
		<-fetch.Done()
	}
}

// retryAfter returns how long a client should wait until the next fetch may have finished. The caller holds mu.
func (k *KeyURL) retryAfter() time.Duration {
	if k.inFlight != nil {
		return maxWait
	}
	return max(maxWait, time.Until(k.nextDemand))
}
