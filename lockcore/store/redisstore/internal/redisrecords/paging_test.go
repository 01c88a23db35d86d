package redisrecords

import (
	"crypto/rand"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

// usageBatch returns a batch of new projects, each with one request, two credits and the given number of callers.
func usageBatch(projects, callers int) usage.Batch {
	b := usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(time.Now()), Finest: usage.Hour}
	for range projects {
		e := usagetest.Requests(uuid.New(), 1)
		e.Credits = 2
		for i := range callers {
			e.Callers = append(e.Callers, usage.CallerCounts{Caller: usage.Caller{Kind: usage.User, ID: strconv.Itoa(i)}, Counts: e.Counts})
		}
		b.Entries = append(b.Entries, e)
	}
	return b
}

// wantBatchStored checks that the stored hour contains exactly the projects from usageBatch.
func wantBatchStored(t *testing.T, s usage.Storage, b usage.Batch, callers int) {
	t.Helper()
	found := 0
	must(t, s.Read(t.Context(), usage.Selection{Periods: []usage.Period{b.Hour}, Callers: callers > 0}, func(_ usage.Period, e usage.Entry) {
		found++
		if e.Requests != 1 || e.Credits != 2 || len(e.Callers) != callers {
			t.Fatalf("a project has %d requests, %d credits and %d callers, want 1, 2 and %d", e.Requests, e.Credits, len(e.Callers), callers)
		}
	}))
	if found != len(b.Entries) {
		t.Errorf("the hour has %d projects, want %d", found, len(b.Entries))
	}
}

func TestUsage_WritesWholeBatchExactlyOnceOverSlowLink(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	client := redis.NewClient(&redis.Options{Addr: relay.Distant(t, server.Addr, 40*time.Millisecond), ReadTimeout: time.Minute})
	defer client.Close() //nolint:errcheck // the test is over
	s := usageKeys{client}

	for _, c := range []struct{ projects, callers int }{{1000, 0}, {60, usage.OpenCallers}} {
		b := usageBatch(c.projects, c.callers)
		for attempt := range 2 {
			if position, err := s.Add(t.Context(), b); err != nil || position != int64(c.projects) {
				t.Errorf("%+v: attempt %d ended at position %d (%v), want all projects", c, attempt+1, position, err)
			}
		}
		wantBatchStored(t, s, b, c.callers)
		must(t, s.Remove(t.Context(), b.Hour))
	}
}

func TestUsage_CompactionContinuesWhereItStopped(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	s := usageKeys{client}
	b := usageBatch(500, usage.TopCallers+1)
	usagetest.AddAll(t, s, b)

	// Each attempt stops after one script run, as if it had timed out.
	const attempts = 10
	for range attempts {
		must(t, compactUsage.Run(t.Context(), client, []string{periodsKey, usageCallersKey(b.Hour)}, b.Hour.String(), usage.TopCallers).Err())
	}

	wantBatchStored(t, s, b, usage.TopCallers)
	if client.HExists(t.Context(), usageCallersKey(b.Hour), "cursor").Val() {
		t.Errorf("after %d runs, the cursor is still stored, want it deleted", attempts)
	}
}

func TestScan_FinishesInOnePassWhileProjectsAreAdded(t *testing.T) {
	t.Parallel()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	addProjects := func(first, last int) {
		const script = `for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do redis.call('HSET', KEYS[1], i, 1) end return 0`
		must(t, client.Eval(t.Context(), script, []string{"sums"}, first, last).Err())
	}

	const scannedProjects = 2500 // three pages
	last := scannedProjects
	addProjects(1, last)

	visited := 0
	must(t, scanHash(t.Context(), client, "sums", func(page []string) {
		visited += len(page) / 2
		addProjects(last+1, last+400)
		last += 400
	}))
	if visited < scannedProjects || visited > last {
		t.Errorf("the scan visited %d fields, want %d to %d", visited, scannedProjects, last)
	}
}
