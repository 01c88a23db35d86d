package testkit

import (
	"fmt"
	"testing"
	"time"
)

// InOneMinute calls play until a call begins and ends in the same clock minute, which no earlier call has touched. It's
// for tests of rate limits on the real clock. What a call reports to its t after that minute has ended is ignored, except
// in the last call.
func InOneMinute(t testing.TB, test func(t testing.TB)) {
	t.Helper()
	const attempts = 4

	isLate := time.Now().Second() >= 50
	for i := range attempts {
		if isLate || i > 0 {
			time.Sleep(timeLeftIn(time.Minute))
		}

		a := attempt{TB: t, end: time.Now().Add(timeLeftIn(time.Minute)), isLast: i == attempts-1}
		a.run(test)
		if !a.isLate() || t.Failed() {
			return
		}
	}
	t.Fatalf("none of %d attempts has ended in the minute in which it began", attempts)
}

// AvoidMidnight waits for the next day in UTC if a test of this length wouldn't end today. A new day refills quotas.
func AvoidMidnight(length time.Duration) { AvoidEndOf(24*time.Hour, length) }

// AvoidEndOf is AvoidMidnight for the windows of another period.
func AvoidEndOf(period, length time.Duration) {
	if left := timeLeftIn(period); left < length {
		time.Sleep(left)
	}
}

func timeLeftIn(period time.Duration) time.Duration {
	return time.Until(time.Now().Truncate(period).Add(period))
}

// attempt is a test whose failures count only until the end of a minute.
type attempt struct {
	testing.TB
	end    time.Time
	isLast bool
}

// abandoned is the panic that ends a late attempt.
type abandoned struct{}

func (a attempt) isLate() bool { return !time.Now().Before(a.end) }
func (a attempt) counts() bool { return a.isLast || !a.isLate() }

func (a attempt) run(test func(testing.TB)) {
	defer func() {
		if cause := recover(); cause != nil && cause != (abandoned{}) {
			panic(cause)
		}
	}()
	test(a)
}

func (a attempt) Error(args ...any) {
	a.Helper()
	a.Errorf("%s", fmt.Sprintln(args...))
}

func (a attempt) Errorf(format string, args ...any) {
	a.Helper()
	if a.counts() {
		a.TB.Errorf(format, args...)
	}
}

func (a attempt) Fatal(args ...any) {
	a.Helper()
	a.Fatalf("%s", fmt.Sprintln(args...))
}

func (a attempt) Fatalf(format string, args ...any) {
	a.Helper()
	if !a.counts() {
		panic(abandoned{})
	}
	a.TB.Fatalf(format, args...)
}
