package redisstore

import (
	"io"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/storebench"
	"github.com/project-locks/gateway/ratelimit"
)

// BenchmarkCount measures Redis's CPU time per forwarded request, both alone and in a script run of 16. It alternates
// between the kinds of limit so that other load on the machine affects them equally.
func BenchmarkCount(b *testing.B) {
	const most = storebench.Limit
	charges := map[string]ratelimit.Charge{
		"minute":     {Limit: most},
		"caller":     {Limit: most, CallerLimit: most},
		"caller+day": {Limit: most, CallerLimit: most, CallerDayLimit: most},
	}
	hour := ratelimit.Limit{Period: time.Hour, Max: most}
	second := ratelimit.Limit{Period: time.Second, Max: most}
	caller := ratelimit.Limit{Scope: ratelimit.PerCaller, Period: 15 * time.Minute, Max: most}
	charges["1-window"] = ratelimit.Charge{Limits: ratelimit.NewLimits(hour)}
	charges["3-windows"] = ratelimit.Charge{Limits: ratelimit.NewLimits(second, hour, caller)}

	server := redistest.Start(b, "--appendonly", "no")
	s := openAt(b, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard)
	client := server.Client(b)
	for _, size := range []int{1, 16} {
		b.Run("requests="+strconv.Itoa(size), func(b *testing.B) {
			const runs = 200
			seconds := map[string]float64{}
			for b.Loop() {
				for name, charge := range charges {
					before := cpuSeconds(b, client)
					countRepeatedly(b, s, charge, size, runs)
					seconds[name] += cpuSeconds(b, client) - before
				}
			}

			for name, sum := range seconds {
				b.ReportMetric(sum*1e6/float64(b.N*runs*size), "µs/"+name)
			}
		})
	}
}

func countRepeatedly(b *testing.B, s *redisStore, charge ratelimit.Charge, callers, runs int) {
	charge.Project = uuid.New()
	charge.Counter = ratelimit.Requests
	batch := make([]*batcher.Call, callers)
	for i := range batch {
		charge.Caller = uuid.New()
		batch[i] = &batcher.Call{Charge: charge}
	}

	for range runs {
		s.run(batch)
		must(b, batch[0].Err)
	}
}
