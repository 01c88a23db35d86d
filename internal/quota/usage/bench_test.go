package usage

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/google/uuid"
)

func BenchmarkMeter_Add(b *testing.B) {
	for _, callers := range []int{1, 1_000_000} {
		b.Run(fmt.Sprint(callers, " callers"), func(b *testing.B) {
			m := Start(Config{Storage: InMemory()})
			defer m.Close(b.Context())
			ids := make([]string, callers)
			for i := range ids {
				ids[i] = uuid.NewString()
			}
			r := Request{Time: time.Now(), Project: billing}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				r.Caller = Caller{User, ids[i%callers]}
				m.Add(r)
			}
		})
	}
}

// BenchmarkMeter_Full reports a Meter's memory use with a full queue, a full open tally and maximum-length caller IDs.
func BenchmarkMeter_Full(b *testing.B) {
	heap := func() float64 {
		runtime.GC()
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc) / (1 << 20)
	}
	full := func() *tally {
		t := newTally()
		for i := range maxProjectHours {
			t.add(Request{Time: time.Now(), Project: uuid.New(), Caller: Caller{User, fmt.Sprintf("%0*d", maxCallerID, i)}}, true)
		}
		return t
	}
	for b.Loop() {
		before := heap()
		queued, open := full().entries(), full()
		b.ReportMetric(heap()-before, "MiB")
		runtime.KeepAlive(queued)
		runtime.KeepAlive(open)
	}
}
