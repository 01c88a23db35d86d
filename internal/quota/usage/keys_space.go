package usage

import (
	"context"
	"log/slog"
	"time"
)

// spareKeyDays returns the keys' days that are too old to be in any current billing month, oldest first.
func (stored periods) spareKeyDays(now time.Time) []Period {
	return selectionOf(stored.within(keyDay, time.Time{}, Day.At(now).Start().AddDate(0, 0, -30))).Periods
}

// EvictKeyDays frees space by deleting the keys' days that no budget needs. It reports whether there were any.
func EvictKeyDays(ctx context.Context, s Storage, log *slog.Logger) (removed bool, err error) {
	now, err := RetentionTime(ctx, s)
	if err != nil {
		return false, err
	}
	stored, err := readPeriods(ctx, s)
	spare := stored.spareKeyDays(now)
	if err != nil || len(spare) == 0 {
		return false, err
	}

	logRemovedKeyDays(log, spare)
	return true, remove(ctx, s, spare)
}

// logRemovedKeyDays logs a warning about at least one evicted day. days must be sorted oldest first.
func logRemovedKeyDays(log *slog.Logger, days []Period) {
	log.Warn("some daily usage records of API keys were deleted because space is low; bills aren't affected",
		"first", dateText(days[0]), "last", dateText(days[len(days)-1]))
}
