package shares

// This file has the limits for requests that wait for something other than an upstream. Each function takes the public
// listener's limit of connections. Together they exceed it, which is why there is [Pressure].

// ForStoreWaits returns how many renewals and releases may wait for an unavailable store.
func ForStoreWaits(listener int) int { return listener / 2 }

// ForLockWaits returns how many requests may wait for locks.
func ForLockWaits(listener int) int { return listener / 4 }

// ForHooks returns how many hooks may run concurrently, so that stuck ones leave connections for locks.
func ForHooks(listener int) int { return max(1, listener/4) }

// ForUnknownKeys returns how many requests may wait for one source of keys. It's small, because anyone can send an unknown key.
func ForUnknownKeys(listener int) int { return max(1, min(256, listener/8)) }
