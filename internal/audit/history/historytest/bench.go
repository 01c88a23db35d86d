package historytest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
)

// NewStorage returns an empty storage on a dedicated server, and a function that reports the database size in bytes.
type NewStorage func(*testing.B) (storage history.Storage, used func() int64)

// Bench measures how much space events take and how ID lookups scale with the number of events.
func Bench(b *testing.B, newStorage NewStorage) {
	for _, kind := range []eventKind{lockEvents, forwardedWith(0), forwardedWith(1), forwardedWith(3)} {
		for _, batch := range []int{1, 20, 1000, 5000} { // the largest size triggers packed segments
			b.Run(fmt.Sprintf("write/%s/batch=%d", kind.name, batch), func(b *testing.B) { benchWrite(b, newStorage, kind, batch) })
		}
	}

	for _, batch := range []int{1000, 5000} {
		b.Run(fmt.Sprint("find/batch=", batch), func(b *testing.B) { benchFind(b, newStorage, batch) })
		b.Run(fmt.Sprint("any-id/batch=", batch), func(b *testing.B) { benchAnyID(b, newStorage, batch) })
	}
}

// eventKind generates events for a benchmark.
type eventKind struct {
	name    string
	entries func(n int) []*audit.Entry
}

var lockEvents = eventKind{"locks", func(n int) []*audit.Entry { return Entries(audit.Ownership, n) }}

func forwardedWith(furtherIDs int) eventKind {
	return eventKind{fmt.Sprint("further-ids=", furtherIDs), func(n int) []*audit.Entry { return forwardedEntries(n, furtherIDs) }}
}

// benchAnyID reports the median time to find an event by trace ID among 500,000 events with three extra IDs each.
func benchAnyID(b *testing.B, newStorage NewStorage, batch int) {
	storage, _ := newStorage(b)
	h := start(b, storage)
	samples := fill(b, h, forwardedWith(3), 500_000, batch)

	var times []time.Duration
	for b.Loop() {
		q := audit.Query{ID: samples[len(times)%len(samples)].TraceID}
		began := time.Now()
		if found := Find(b, h, q).Entries; len(found) != 1 {
			b.Fatalf("the trace id %s finds %d events, want 1", q.ID, len(found))
		}
		times = append(times, time.Since(began))
	}

	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(times), "µs/hit")
}

func benchWrite(b *testing.B, newStorage NewStorage, kind eventKind, batch int) {
	events := min(max(3000, 100*batch), 100_000)
	storage, used := newStorage(b)
	h := start(b, storage)
	before := used()

	for b.Loop() {
		fill(b, h, kind, events, batch)
	}

	segments, err := storage.Segments(b.Context())
	check(b, err)
	var counted int64
	for _, s := range segments {
		counted += s.Size
	}

	b.ReportMetric(0, "ns/op") // hides the time, most of which goes into generating the events
	b.ReportMetric(float64(used()-before)/float64(b.N*events), "stored-B/event")
	b.ReportMetric(float64(counted)/float64(b.N*events), "counted-B/event")
}

// benchFind alternates between two histories so that background load affects both equally. It reports medians.
func benchFind(b *testing.B, newStorage NewStorage, batch int) {
	finders := []func() time.Duration{newFinder(b, newStorage, 100_000, batch), newFinder(b, newStorage, 1_000_000, batch)}
	var times [2][]time.Duration
	for b.Loop() {
		for i, find := range finders {
			times[i] = append(times[i], find())
		}
	}

	small := median(times[0])
	large := median(times[1])
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(small, "µs/100k")
	b.ReportMetric(large, "µs/1M")
	b.ReportMetric(large/small, "ratio")
}

// newFinder fills a history and returns a function that times the lookup of a different ID on each call.
func newFinder(b *testing.B, newStorage NewStorage, events, batch int) func() time.Duration {
	storage, _ := newStorage(b)
	h := start(b, storage)
	samples := fill(b, h, lockEvents, events, batch)
	next := 0
	return func() time.Duration {
		next = (next + 1) % len(samples)
		began := time.Now()
		if !Has(b, h, samples[next]) {
			b.Fatal("an event is missing")
		}
		return time.Since(began)
	}
}

func start(b *testing.B, storage history.Storage) audit.History {
	h := history.New(storage, audit.Retention{Size: 1 << 30}) // a million events exceed the default size of some stores
	b.Cleanup(func() { check(b, h.Close()) })
	Append(b, h) // creates the file or the tables
	return h
}

// fill appends events and returns a sample of 1,000.
func fill(b *testing.B, h audit.History, kind eventKind, events, batch int) (samples []*audit.Entry) {
	for added := 0; added < events; added += batch {
		entries := kind.entries(min(batch, events-added))
		Append(b, h, entries...)
		for i, e := range entries {
			if (added+i)%(events/1000) == 0 {
				samples = append(samples, e)
			}
		}
	}
	return samples
}

// median returns the median of the times, in microseconds.
func median(times []time.Duration) float64 {
	slices.Sort(times)
	return float64(times[len(times)/2]) / float64(time.Microsecond)
}
