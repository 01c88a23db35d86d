package redisrecords

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestUsage_KeysDaysAreEvictedBeforeAProjects(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	storage := New(client)

	const keyDay = usage.Unit("key-day")
	for daysAgo, keys := range map[int]int{40: 10, 20: 2000, 0: 10} {
		b := usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(time.Now().AddDate(0, 0, -daysAgo)), Finest: keyDay}
		for range keys {
			b.Entries = append(b.Entries, usagetest.Requests(uuid.New(), 1))
		}
		usagetest.AddAll(t, storage.Usage(), b)
	}
	addPastDay(t, storage.Usage(), 2000)
	usagetest.AddAll(t, storage.Usage(), usage.Batch{
		Writer: rand.Text(), Hour: usage.Hour.At(time.Now()), Finest: usage.Hour, Entries: []usage.Entry{usagetest.Requests(uuid.New(), 1)},
	})

	for _, step := range []struct {
		what    string
		percent int64 // of maxmemory that is in use
		want    map[usage.Unit]int
	}{
		{"the day that no budget needs", 96, map[usage.Unit]int{keyDay: 2, usage.Hour: 1, usage.Day: 2}},
		{"the hour", 96, map[usage.Unit]int{keyDay: 2, usage.Day: 2}},
		{"nothing while Redis accepts writes", 96, map[usage.Unit]int{keyDay: 2, usage.Day: 2}},
		{"the keys' past day", 120, map[usage.Unit]int{keyDay: 1, usage.Day: 2}},
		{"the projects' past day", 120, map[usage.Unit]int{keyDay: 1, usage.Day: 1}},
	} {
		must(t, client.ConfigSet(t.Context(), "maxmemory", fmt.Sprint(usedMemory(t, client)*100/step.percent)).Err())
		_, err := storage.EvictUsage(t.Context(), slog.New(slog.DiscardHandler))
		must(t, err)

		periods, err := storage.Usage().Periods(t.Context())
		must(t, err)
		left := map[usage.Unit]int{}
		for _, p := range periods {
			if p.Unit != usage.Month && p.Unit != "key-month" {
				left[p.Unit]++
			}
		}
		if !maps.Equal(left, step.want) {
			t.Fatalf("evicting %s left %v, want %v", step.what, left, step.want)
		}
	}
}
