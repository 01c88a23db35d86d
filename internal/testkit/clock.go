package testkit

import (
	"fmt"
	"testing"
	"time"
)

// InOneMinute runs a test that must start and finish within the same wall-clock minute, such as a rate limit test that
// uses the real clock. If an attempt runs into the next minute, the test is retried at the start of a new one. Failures
// reported after an attempt's minute has ended are ignored, except on the last attempt.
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

// AvoidMidnight keeps a test of the given length from running across midnight UTC, when quotas reset. If too little of
// the day is left, it sleeps until midnight.
func AvoidMidnight(length time.Duration) { AvoidEndOf(24*time.Hour, length) }

// AvoidEndOf is like AvoidMidnight, for windows of any period.
func AvoidEndOf(period, length time.Duration) {
	if left := timeLeftIn(period); left < length {
		time.Sleep(left)
	}
}

func timeLeftIn(period time.Duration) time.Duration {
	return time.Until(time.Now().Truncate(period).Add(period))
}

// attempt is a testing.TB that ignores failures after its end time, unless it's the last attempt.
type attempt struct {
	testing.TB
	end    time.Time
	isLast bool
}

// abandoned is the panic value used to abort an attempt that overran its minute.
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
