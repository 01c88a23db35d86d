// Package mark describes the marks of scheduled jobs.
//
// A mark records a job's last success. After a job has succeeded under the lock NAME, the lease NAME.done is acquired
// and left to expire. To the store, that's a lease like any other. But no work runs under it, so it isn't shown as
// held, and its expiry isn't a sign of a crash. Its holder names the worker and the start of the run, as in
// "cron-2 (started 2026-12-17T02:00:04.120Z)".
package mark

import (
	"strings"
	"time"
)

// Suffix turns the name of a job's lock into the name of its mark.
const Suffix = ".done"

// MaxOverdue is the longest time that a job may allow between two successes before it counts as overdue.
const MaxOverdue = 400 * 24 * time.Hour

const (
	maxHolder   = 128
	startPrefix = "(started "
)

// Is reports whether the lock with this key is a mark.
func Is(key string) bool { return strings.HasSuffix(key, Suffix) }

// JobOf returns the name of the job, given the key of its mark.
func JobOf(key string) string { return strings.TrimSuffix(key, Suffix) }

// Holder returns the holder of a mark. It shortens the name of the worker if necessary.
func Holder(worker string, started time.Time) string {
	start := " " + startPrefix + started.UTC().Format("2006-01-02T15:04:05.000Z") + ")"
	return worker[:min(len(worker), maxHolder-len(start))] + start
}

// By returns the worker that did the job, given a mark's holder.
func By(holder string) string {
	if i := strings.LastIndex(holder, startPrefix); i >= 0 {
		return strings.TrimSpace(holder[:i])
	}
	return holder
}

// Started returns when the run began, given a mark's holder. If the holder names no valid start, it returns ended.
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

// IsStart reports whether a time can be the start of a run. It must be in the years 1970 to 9999 in UTC, so that the
// holder can state it with a four-digit year.
func IsStart(t time.Time) bool { return t.Unix() >= 0 && t.UTC().Year() <= 9999 }
