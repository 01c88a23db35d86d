package redisrecords

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/usage"
)

const (
	recordsPerRead = 200 // limits a reply to about 300 KB
	earlierDays    = 30  // maximum number of days before today in a billing month
)

var (
	//go:embed lua/usage_log.lua
	usageLogSource string
	//go:embed lua/usage_changes.lua
	readChangesSource string
	readChanges       = redis.NewScript(usageLogSource + readChangesSource)
)

var _ usage.ChangeLog = usageKeys{}

func changesKey(day usage.Period) string { return usagePrefix + "changes:" + day.String() }

// Changes implements usage.ChangeLog. See usage_log.lua for the record format and how gaps are detected.
func (u usageKeys) Changes(ctx context.Context, day usage.Period, since usage.Cursor) (usage.Changes, error) {
	totals := map[uuid.UUID]usage.Totals{}
	for reached := since; ; {
		current, records, err := u.readRecords(ctx, day, reached.Record)
		if err != nil {
			return usage.Changes{}, err
		}

		for _, record := range records {
			id, ok := applyRecord(record, reached.Record, totals)
			if !ok {
				return usage.Changes{Next: current}, nil
			}
			reached.Record = id
		}

		if reached == current {
			return usage.Changes{Next: current, IsComplete: true, Totals: totals}, nil
		}
		if len(records) < recordsPerRead {
			return usage.Changes{Next: current}, nil
		}
	}
}

// readRecords runs usage_changes.lua.
func (u usageKeys) readRecords(ctx context.Context, day usage.Period, after int64) (current usage.Cursor, records []string, err error) {
	month := usage.Month.At(day.Start())
	lastMonth := usage.Month.At(month.Start().Add(-time.Hour))
	args := []any{after, recordsPerRead, month.String(), day.String(), lastMonth.String()}
	for i := range earlierDays {
		args = append(args, usage.Day.At(day.Start().AddDate(0, 0, -1-i)).String())
	}

	keys := []string{periodsKey, sumsKey(month), sumsKey(day), changesKey(day)}
	reply, err := readChanges.Run(ctx, u.client, keys, args...).StringSlice()
	if err != nil {
		return current, nil, wrapIfLogForbidden(err)
	}

	current = usage.Cursor{Day: day, Unlogged: reply[1], EarlierDays: reply[2]}
	current.Record, err = strconv.ParseInt(reply[0], 10, 64)
	return current, reply[3:], err
}

// wrapIfLogForbidden adds advice to ACL errors. For a command inside a script, the error has no NOPERM prefix, and in
// Redis 7.0 and earlier it doesn't name the command.
func wrapIfLogForbidden(err error) error {
	text := err.Error()
	isInScript := strings.Contains(text, "ACL failure in script") || strings.Contains(text, "The user executing the script can't")
	if !isInScript && !strings.HasPrefix(text, "NOPERM") {
		return err
	}
	return fmt.Errorf("%w: allow the Redis user to run EXPIRE, TTL and ZREMRANGEBYRANK, or whatever ACL LOG shows as denied: %w",
		usage.ErrLogForbidden, err)
}

// applyRecord parses a change log record into totals and returns the record's ID. The after argument is the ID of the
// last record read. If this record doesn't directly follow that one, or is corrupt, ok is false.
func applyRecord(record string, after int64, totals map[uuid.UUID]usage.Totals) (id int64, ok bool) {
	head, lines, _ := strings.Cut(record, "\n")
	var previous, entries, projects int64
	if _, ok := cutNumbers(head, &id, &previous, &entries, &projects); !ok || previous != after {
		return 0, false
	}

	for line := range strings.Lines(lines) {
		var t usage.Totals
		rest, ok := cutNumbers(line, &t.Month.Requests, &t.Month.Credits, &t.Day.Requests, &t.Day.Credits)
		project, err := uuid.Parse(strings.TrimSuffix(rest, "\n"))
		if !ok || err != nil {
			return 0, false
		}
		totals[project] = t
		projects--
	}
	return id, projects == 0
}

// cutNumbers is like usage.ParseNumbers, but reports false if a number is missing or invalid.
func cutNumbers(text string, numbers ...*int64) (rest string, ok bool) {
	for _, n := range numbers {
		digits, after, _ := strings.Cut(text, " ")
		value, err := strconv.ParseInt(digits, 10, 64)
		if err != nil || value < 0 {
			return "", false
		}
		*n = value
		text = after
	}
	return text, true
}

// dropChanges deletes the change log to free memory, which makes readers fall back to scanning. Just after midnight, it
// also deletes yesterday's log.
func (u usageKeys) dropChanges(ctx context.Context) error {
	now := time.Now()
	return u.client.Del(ctx, changesKey(usage.Day.At(now)), changesKey(usage.Day.At(now.Add(-time.Hour)))).Err()
}
