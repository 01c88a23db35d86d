package shares

// This file defines the limits for requests that wait on something other than an upstream. Each function takes the
// public listener's connection limit. The results add up to more than that limit, so requests must also check the
// overall [Pressure].

// ForStoreWaits returns how many renewals and releases may wait for an unavailable store.
func ForStoreWaits(listener int) int { return listener / 2 }

// ForLockWaits returns how many requests may wait for locks.
func ForLockWaits(listener int) int { return listener / 4 }

// ForHooks returns how many hooks may run concurrently. The limit keeps stuck hooks from tying up the connections
// needed for locks.
func ForHooks(listener int) int { return max(1, listener/4) }

// ForUnknownKeys returns how many requests with an unknown key may wait for a key source to refresh. The limit applies
// per source. It is low because anyone can send a credential with an unknown key.
func ForUnknownKeys(listener int) int { return max(1, min(256, listener/8)) }
