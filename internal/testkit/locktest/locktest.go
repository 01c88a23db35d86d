// Package locktest holds the times, tokens and leases that tests of locks share. [StepCases] and [TakeCases] load the
// cases that both the Go and Lua versions of the lease and quota logic must pass.
package locktest

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
)

// T is the time at which tests start, in the year 2112. As a Unix time in microseconds it exceeds 2^52, which exposes
// any loss of precision. A future date also keeps Redis from expiring records during a test, since Redis expires keys
// by the real clock.
var T = time.UnixMicro(1 << 52).Add(time.Minute).Truncate(time.Minute).UTC()

// Lock tokens for tests.
var (
	Me    = uuid.MustParse("11111111-1111-4111-8111-111111111111")
	Other = uuid.MustParse("22222222-2222-4222-8222-222222222222")
)

// Held returns a lease that is owned by the test token [Me] and is held at the given time.
func Held(now time.Time) lockcore.Lease {
	return lockcore.Lease{
		Owner: Me, FencingToken: 1, ExpiresAt: now.Truncate(time.Millisecond).Add(time.Minute), AcquiredAt: now.Truncate(time.Millisecond),
	}
}

// Owns reports whether a verdict means that the caller owns the lock.
func Owns(v lockcore.Verdict) bool {
	return v == lockcore.Granted || v == lockcore.TakenOver || v == lockcore.Extended
}
