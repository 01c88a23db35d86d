package redisrecords

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// BenchmarkUsage_ManyCallers reports the percentage of a core that Redis needs to record usage for 3,000 projects with
// 100 callers each, at 1,800 requests per second. One iteration is a minute's worth of writes (twelve).
func BenchmarkUsage_ManyCallers(b *testing.B) {
	const projects, callers, perWrite, writes = 3000, 100, 1800 * 5, 12
	client := redistest.Start(b, "--appendonly", "no").Client(b)
	meter := usage.Start(usage.Config{Storage: New(client).Usage()})
	defer meter.Close(b.Context())

	add := func(project, caller int) {
		id := uuid.UUID{1, byte(project), byte(project >> 8)} //nolint:gosec // the two bytes of a small number
		meter.Add(usage.Request{Time: time.Now(), Project: id, Caller: usage.Caller{Kind: usage.User, ID: fmt.Sprintf("user-%031d", caller)}})
	}
	flush := func() {
		if err := meter.Flush(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
	minute := func() {
		for range writes {
			for range perWrite {
				add(rand.IntN(projects), rand.IntN(callers))
			}
			flush()
		}
	}
	cpuSeconds := func() (sum float64) {
		cpu := client.InfoMap(b.Context(), "cpu").Val()["CPU"]
		for _, field := range []string{"used_cpu_sys", "used_cpu_user"} {
			seconds, _ := strconv.ParseFloat(cpu[field], 64)
			sum += seconds
		}
		return sum
	}

	for project := range projects {
		for caller := range callers {
			add(project, caller)
		}
		if project%200 == 199 {
			flush()
		}
	}
	minute()

	before := cpuSeconds()
	for b.Loop() {
		minute()
	}
	b.ReportMetric(100*(cpuSeconds()-before)/60/float64(b.N), "%core")
}
