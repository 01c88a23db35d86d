package auth

import (
	"crypto/sha256"
	"time"

	"github.com/project-locks/gateway/internal/lru"
)

// This file handles on-demand fetches, which are triggered by tokens that refer to an unknown key. Anyone can send such
// a token, so both the fetch rate and the memory used to track unknown keys are limited.

const (
	demandInterval = 10 * time.Second // minimum time between on-demand fetches
	maxUnknownKeys = 1000             // unknown keys tracked per key set; an evicted key counts as new again
)

// unknownKeys tracks keys that are missing from the current set.
type unknownKeys struct {
	// firstSeen maps each key to the value of fetchesStarted when the key first appeared in a token. Names are hashed
	// because a key ID can be kilobytes long.
	firstSeen lru.Cache[[sha256.Size]byte, int]
	// withdrawn holds keys that were removed from the set. It's a separate cache so that a flood of made-up IDs can't evict them.
	withdrawn lru.Cache[keyName, struct{}]
}

func newUnknownKeys() unknownKeys {
	firstSeen := lru.NewUnlocked[[sha256.Size]byte, int](maxUnknownKeys)
	withdrawn := lru.NewUnlocked[keyName, struct{}](maxUnknownKeys)
	return unknownKeys{firstSeen, withdrawn}
}

// record notes that a token referred to an unknown key. It takes the number of fetches started so far, and returns what
// that number was when the key was first seen. Only a later fetch can prove that the key doesn't exist. A withdrawn key
// needs no further proof, so record returns 0 for it.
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

// replace marks a key as withdrawn if it's in the old keyring but not in the next one.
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

// lookUp implements issuerKeys. If the key is missing, it requests a fetch and waits briefly for the result.
func (k *KeyURL) lookUp(name keyName) (*keyring, error) {
	if keys := k.current(); keys.has(name) {
		return keys, nil
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	if keys := k.current(); keys.has(name) { // a fetch may have just finished
		return keys, nil
	}

	firstSeen := k.unknown.record(name, k.fetchesStarted)
	// Only a fetch that started after the key was first seen can prove that the key doesn't exist. Request one, unless
	// such a fetch is already in flight.
	if k.inFlight == nil || k.fetchesStarted == firstSeen {
		k.requestFetch()
	}
	k.awaitFetch()

	// Return the set if it has the key. Also return it if its fetch started after the key was first seen, since the key
	// then really doesn't exist. Otherwise the client has to try again later.
	switch keys := k.current(); {
	case keys == nil:
		return nil, &Refusal{Reason: noKeysYet, Unavailable: true, RetryAfter: k.retryAfter()}
	case keys.has(name), k.lastGoodFetch > firstSeen:
		return keys, nil
	}
	return nil, &Refusal{Reason: keyMayBeNew, Unavailable: true, NewKey: true, RetryAfter: k.retryAfter()}
}

// noteBadSignature implements issuerKeys.
func (k *KeyURL) noteBadSignature() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.requestFetch()
	k.awaitFetch()
}

// requestFetch requests an on-demand fetch, which starts as soon as demandInterval allows. The caller holds mu.
func (k *KeyURL) requestFetch() {
	if k.inFlight == nil && !time.Now().Before(k.nextDemand) {
		k.beginOnDemand()
	}

	// Wake KeyURL.run, which performs the fetch when it's due.
	select {
	case k.demand <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// beginOnDemand is like [KeyURL.begin] but also blocks further on-demand fetches for demandInterval. The caller holds mu.
func (k *KeyURL) beginOnDemand() {
	if k.inFlight == nil {
		k.nextDemand = time.Now().Add(demandInterval)
		k.begin()
	}
}

// untilDemand returns the time until the next on-demand fetch may start.
func (k *KeyURL) untilDemand() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.inFlight != nil { // requestFetch already began the fetch
		return 0
	}
	return time.Until(k.nextDemand)
}

// awaitFetch blocks until the in-flight fetch finishes or has been running for maxWait. It releases mu while waiting.
func (k *KeyURL) awaitFetch() {
	if fetch := k.inFlight; fetch != nil {
		k.mu.Unlock()
		defer k.mu.Lock()
		<-fetch.Done()
	}
}

// retryAfter estimates how long a client should wait for the next fetch to finish. The caller holds mu.
func (k *KeyURL) retryAfter() time.Duration {
	if k.inFlight != nil {
		return maxWait
	}
	return max(maxWait, time.Until(k.nextDemand))
}
