// Package testkit provides test helpers shared by several packages.
package testkit

import (
	"testing"
	"time"
)

// maxWait is the timeout for this package's helpers. It's generous because it only matters when a test fails.
const maxWait = time.Minute

// Eventually waits until condition is true.
func Eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	if !Await(true, condition) {
		t.Fatalf("timed out waiting: %s", what)
	}
}

// Await polls the read function for up to a minute, until it returns the wanted value. Await returns the last value
// read, so that a failing test can show it.
func Await[T comparable](want T, read func() T) T {
	for began := time.Now(); ; {
		got := read()
		waited := time.Since(began)
		if got == want || waited > maxWait {
			return got
		}

		// Poll less often as time passes, since read often sends a request.
		time.Sleep(min(max(waited/50, 5*time.Millisecond), 50*time.Millisecond))
	}
}

// Receive returns the next value from a channel. On timeout, it ends the test with t.Fatalf.
func Receive[T any](t testing.TB, from <-chan T, what string) (value T) {
	t.Helper()
	select {
	case value = <-from:
	case <-time.After(maxWait):
		t.Fatalf("timed out waiting for %s", what)
	}
	return value
}

// Wait calls a blocking function, such as a WaitGroup's Wait method. On timeout, it ends the test with t.Fatalf.
func Wait(t testing.TB, wait func(), what string) {
	t.Helper()
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		wait()
	}()
	Receive(t, returned, what)
}
