package redisstore

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// fillPeriod stores a period with 20,000 projects. That's enough that buffers hardly matter, and that freeing it takes a while.
func fillPeriod(t *testing.T, client redis.UniversalClient, p usage.Period) {
	t.Helper()
	const fill = `for i = 1, 20000 do redis.call('HSET', KEYS[1], string.format('%036d', i), '1 0 0 0 0 0 0 0 0 0 0 0') end
		return redis.call('HSET', KEYS[2], ARGV[1], '20000 0 0 0 0 3000000 0')`
	must(t, client.Eval(t.Context(), fill, []string{sumsKey(p), periodsKey}, p.String()).Err())
}

func TestUsage_OldDaysAreEvictedBeforeLocksFail(t *testing.T) {
	t.Parallel()
	ages := []int{104, 103, 102, 99}

	for name, c := range map[string]struct {
		excess   float64 // memory above 95%, in days of usage
		hasHour  bool
		forbid   string // a rule for the Redis user
		gateways int
		want     []int // ages of the days that stay
	}{
		"below the mark":         {excess: -0.5, gateways: 1, want: ages},
		"hours are first":        {excess: 0.5, gateways: 1, hasHour: true, want: ages},
		"only as many as needed": {excess: 1.5, gateways: 1, want: ages[2:]},
		"several gateways":       {excess: 0.5, gateways: 4, want: ages[1:]},
		"old days aren't enough": {excess: 3.3, gateways: 1, want: ages},
		"without MEMORY USAGE":   {excess: 0.5, gateways: 1, forbid: "-memory", want: ages[1:]},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			client := redistest.Start(t, "--appendonly", "no").Client(t).WithTimeout(time.Minute) // allocating 200 MB can take seconds
			now := time.Now().UTC()
			day := func(age int) usage.Period { return usage.Day.At(now.AddDate(0, 0, -age)) }

			// With this much other data, Redis stays below 100%, so the last resort doesn't apply.
			must(t, client.SetRange(ctx, "other data", int64(max(0, c.excess)*(64<<20)), "x").Err())
			if c.hasHour {
				fillPeriod(t, client, usage.Hour.At(now))
			}
			if c.forbid != "" {
				must(t, client.Do(ctx, "ACL", "SETUSER", "default", c.forbid).Err())
			}

			before := usedMemory(t, client)
			for _, age := range ages {
				fillPeriod(t, client, day(age))
			}
			used := usedMemory(t, client)
			mark := used - int64(c.excess*float64(used-before))/int64(len(ages))
			must(t, client.ConfigSet(ctx, "maxmemory", fmt.Sprint(mark*100/95)).Err())

			var log testkit.Log
			var gateways sync.WaitGroup
			for range c.gateways {
				gateways.Go(func() {
					if _, err := newHistoryKeys(client).Shed(ctx, slog.New(slog.NewTextHandler(&log, nil))); err != nil {
						t.Error(err)
					}
				})
			}
			gateways.Wait()

			left := slices.DeleteFunc(slices.Clone(ages), func(age int) bool { return client.Exists(ctx, sumsKey(day(age))).Val() == 0 })
			if listed := client.HKeys(ctx, periodsKey).Val(); !slices.Equal(left, c.want) || len(listed) != len(left) {
				t.Errorf("days of the ages %v are left, and %v are listed; want the ages %v", left, listed, c.want)
			}
			if want := min(1, len(ages)-len(c.want)); log.Count("days of usage were deleted") != want {
				t.Errorf("got this log, want %d lines about deleted days:\n%s", want, &log)
			}
		})
	}
}

func TestUsageSize_IsWhatRedisReports(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t, "--appendonly", "no", "--maxmemory", "8mb").Client(t)
	before := usedMemory(t, client)
	fillPeriod(t, client, usage.Day.At(time.Now()))
	fillPeriod(t, client, usage.Hour.At(time.Now()))
	taken := usedMemory(t, client) - before

	size, err := newHistoryKeys(client).UsageSize(t.Context())
	if err != nil || size.Limit != 8<<20 || size.Bytes < taken*8/10 || size.Bytes > taken*11/10 {
		t.Errorf("got %#v and error %v, want about %d bytes of 8 MiB", size, err, taken)
	}

	must(t, client.SetRange(t.Context(), "other data", 32<<20, "x").Err())
	if size, err = newHistoryKeys(client).UsageSize(t.Context()); err != nil || size.IsLarge() || size.CausesShortage() {
		t.Errorf("with other data far beyond the limit: got %#v and error %v, want usage not to count as the cause", size, err)
	}
}
