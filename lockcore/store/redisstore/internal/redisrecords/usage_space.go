package redisrecords

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

const (
	sizeSamples = 20 // number of fields that Redis samples to estimate a hash's size

	// Above this percentage of maxmemory, the status report warns that daily usage may be evicted. It's lower than
	// fullPercent so that the warning appears before an eviction and remains afterward.
	nearlyFullPercent = 90

	freeingTime  = time.Second // maximum wait for Redis to reclaim the memory of deleted keys
	freeingPause = 10 * time.Millisecond
)

// evictionResult is what usage_evict.lua returns for a day.
type evictionResult string

const (
	dayEvicted   evictionResult = "evicted"
	dayGone      evictionResult = "gone"    // another gateway already deleted it
	dayKept      evictionResult = "kept"    // deleting it isn't necessary, or wouldn't be enough
	stillFreeing evictionResult = "freeing" // undecided, because the used memory still includes deleted keys
)

var (
	//go:embed lua/usage_evict.lua
	evictUsageSource string
	evictUsage       = redis.NewScript(redisinfo.MemoryScript + evictUsageSource)
)

var _ history.UsageSizer = Storage{}

// UsageSize implements history.UsageSizer.
func (s Storage) UsageSize(ctx context.Context) (history.UsageSize, error) {
	found, err := s.info(ctx) // don't use s.memory: it reports each eviction only once, and FreeSpace needs to see it
	m := redisinfo.MemoryOf(found)
	if err != nil || !m.IsKnown() || m.IsUnlimited() {
		return history.UsageSize{}, err
	}

	periods, err := s.Usage().Periods(ctx)
	if err != nil {
		return history.UsageSize{}, err
	}

	size := history.UsageSize{Limit: m.Limit, Used: m.Used, Spare: m.Spare(historyPercent)}
	for _, p := range periods {
		size.Bytes += p.Bytes
	}

	// Use the estimated size here, to match EvictDays.
	size.MayLoseDays = m.Spare(nearlyFullPercent) < 0 && size.Bytes > m.Limit/100*daysPercent
	if size.IsSignificant() || size.MayLoseDays { // measuring takes hundreds of commands, so do it only if the size matters
		_, size.Bytes, err = s.measure(ctx, periods)
	}
	return size, err
}

// measure returns the size of each period and their total, in bytes. It asks Redis, because the estimate in a Summary
// can be twice the real size.
func (s Storage) measure(ctx context.Context, periods []usage.Summary) (sizes []int64, total int64, err error) {
	pipe := s.client.Pipeline()
	replies := make([][]*redis.IntCmd, len(periods))
	for i, p := range periods {
		replies[i] = append(replies[i], pipe.MemoryUsage(ctx, sumsKey(p.Period), sizeSamples))
		if p.Unit == usage.Hour {
			replies[i] = append(replies[i], pipe.MemoryUsage(ctx, usageCallersKey(p.Period), sizeSamples))
		}
	}
	_, _ = pipe.Exec(ctx) // each reply has its own error

	sizes = make([]int64, len(periods))
	for i, p := range periods {
		if sizes[i], err = sizeOfPeriod(p, replies[i]); err != nil {
			return nil, 0, err
		}
		total += sizes[i]
	}
	return sizes, total, nil
}

// sizeOfPeriod adds up the replies to MEMORY USAGE for a period's keys.
func sizeOfPeriod(p usage.Summary, replies []*redis.IntCmd) (bytes int64, err error) {
	for _, reply := range replies {
		switch err := reply.Err(); {
		case err == nil, errors.Is(err, redis.Nil):
			bytes += reply.Val()
		case isInfoForbidden(err):
			return p.Bytes * 2 / 3, nil // fall back to the estimate; a large hash takes at least two thirds of it
		default:
			return 0, err
		}
	}
	return bytes, nil
}

// evictableDays returns the [usage.OldDays] that may be deleted, with their measured sizes. It stops adding days once
// the remaining usage data would fit within daysPercent of the memory limit. Otherwise, as other data slowly filled
// Redis, every old day would eventually be deleted even though that frees almost no memory.
func (s Storage) evictableDays(ctx context.Context) (days []usage.Summary, bytes int64, err error) {
	serverTime, err := s.client.Time(ctx).Result()
	if err != nil {
		return nil, 0, err
	}
	old, err := usage.OldDays(ctx, s.Usage(), serverTime)
	if err != nil || len(old) == 0 {
		return nil, 0, err
	}
	sizes, _, err := s.measure(ctx, old)
	if err != nil {
		return nil, 0, err
	}

	// Read the total size last. If another gateway is evicting days concurrently, the total is then lower, so we select
	// fewer days rather than too many.
	total, err := s.UsageSize(ctx)
	if err != nil || !total.MayLoseDays {
		return nil, 0, err
	}

	for i, day := range old {
		if total.Bytes-bytes <= total.Limit/100*daysPercent {
			break
		}
		day.Bytes = sizes[i]
		days = append(days, day)
		bytes += day.Bytes
	}
	return days, bytes, nil
}

// evictOldDays deletes just enough evictable days, oldest first, to bring Redis below fullPercent. If deleting all of
// them wouldn't be enough, it deletes none.
func (s Storage) evictOldDays(ctx context.Context, log *slog.Logger) (removed bool, err error) {
	days, evictable, err := s.evictableDays(ctx)
	if err != nil {
		return false, err
	}

	var evicted []usage.Period
	defer func() { usage.LogRemovedDays(log, evicted) }()

	for _, day := range days {
		result, err := s.evictDay(ctx, day.Period, evictable)
		if err != nil {
			return len(evicted) > 0, fmt.Errorf("evicting the usage of %s: %w", day.Start().Format(time.DateOnly), err)
		}

		switch result {
		case dayKept, stillFreeing:
			return len(evicted) > 0, nil
		case dayEvicted:
			evicted = append(evicted, day.Period)
		case dayGone:
		}
		evictable -= day.Bytes
	}
	return len(evicted) > 0, nil
}

// evictDay runs usage_evict.lua, retrying for up to freeingTime while Redis is still freeing memory.
func (s Storage) evictDay(ctx context.Context, day usage.Period, evictable int64) (evictionResult, error) {
	deadline := time.Now().Add(freeingTime)
	for {
		text, err := evictUsage.Run(ctx, s.client, []string{periodsKey, sumsKey(day)}, day.String(), fullPercent, evictable).Text()
		if result := evictionResult(text); result != stillFreeing || time.Now().After(deadline) {
			return result, err
		}
		wait.Sleep(ctx, freeingPause)
	}
}
