// Package testkit has helpers for the tests of several packages.
package testkit

import (
	"testing"
	"time"
)

// Eventually waits until condition is true. The limit is generous: it only matters when a test fails.
func Eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	if !Await(true, condition) {
		t.Fatalf("timed out waiting: %s", what)
	}
}

// Await calls read until it returns want, for up to a minute. It returns the last value, so that a failing test can
// show it.
func Await[T comparable](want T, read func() T) T {
	for began := time.Now(); ; {
		got := read()
		waited := time.Since(began)
		if got == want || waited > time.Minute {
			return got
		}

		// Many conditions send a request, so a long wait checks less often.
		time.Sleep(min(max(waited/50, 5*time.Millisecond), 50*time.Millisecond))
	}
}
