// Package mark defines the key and holder formats of a "mark", the record of a scheduled job's last success.
//
// When a job succeeds under the lock NAME, a lease on NAME.done is acquired and left to expire. That lease is the mark,
// and the store treats it like any other lease. However, no work runs under a mark, so it isn't shown as held and its
// expiry doesn't indicate a crash. Its holder field contains the worker's name and the run's start time, as in
// "cron-2 (started 2026-12-17T02:00:04.120Z)".
package mark

import (
	"strings"
	"time"
)

// Suffix is appended to a job's lock key to form the key of its mark.
const Suffix = ".done"

// MaxOverdue is the upper limit on a job's overdue threshold, which is the time allowed between two successes.
const MaxOverdue = 400 * 24 * time.Hour

const (
	maxHolder   = 128
	startPrefix = "(started "
)

// Is reports whether the lock with this key is a mark.
func Is(key string) bool { return strings.HasSuffix(key, Suffix) }

// JobOf returns the name of the job, given the key of its mark.
func JobOf(key string) string { return strings.TrimSuffix(key, Suffix) }

// Holder formats a mark's holder field, truncating the worker's name if necessary.
func Holder(worker string, started time.Time) string {
	start := " " + startPrefix + started.UTC().Format("2006-01-02T15:04:05.000Z") + ")"
	return worker[:min(len(worker), maxHolder-len(start))] + start
}

// Worker extracts the worker's name from a mark's holder field.
func Worker(holder string) string {
	if i := strings.LastIndex(holder, startPrefix); i >= 0 {
		return strings.TrimSpace(holder[:i])
	}
	return holder
}

// Started extracts the run's start time from a mark's holder field. If the field has no valid start time, it falls back
// to the given end time.
func Started(holder string, ended time.Time) time.Time {
	i := strings.LastIndex(holder, startPrefix)
	if i < 0 {
		return ended
	}

	started, err := time.Parse(time.RFC3339+")", holder[i+len(startPrefix):])
	if err != nil || !IsStart(started) {
		return ended
	}
	return started
}

// IsStart reports whether t is a valid start time for a run. Its UTC year must be between 1970 and 9999, because the
// holder field uses a four-digit year.
func IsStart(t time.Time) bool { return t.Unix() >= 0 && t.UTC().Year() <= 9999 }
