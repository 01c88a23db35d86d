package redisrecords

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestChanges_BalancesFromLogMatchFullScan(t *testing.T) {
	t.Parallel()
	usagetest.RunFollowing(t, logServer(t), 2)
}

func TestChanges_BalancesFromLogMatchFullScanForManySeeds(t *testing.T) {
	testkit.Long(t)
	usagetest.RunFollowing(t, logServer(t), 30)
}

func logServer(t *testing.T) usagetest.LogServer {
	server := faultyServer(t)
	keys, _ := server.Usage.(usageKeys)
	return usagetest.LogServer{
		Server: server,
		Overflow: func(day usage.Period) {
			must(t, keys.client.ZRemRangeByRank(t.Context(), changesKey(day), 0, -2).Err())
		},
		Damage: func(day usage.Period) { must(t, keys.client.Set(t.Context(), changesKey(day), "damaged", 0).Err()) },
	}
}

// logClient writes one project's usage and follows the change log.
type logClient struct {
	usageKeys
	t       *testing.T
	project uuid.UUID
	day     usage.Period
	cursor  usage.Cursor
}

func newLogClient(t *testing.T, client redis.UniversalClient) *logClient {
	u := &logClient{usageKeys: usageKeys{client}, t: t, project: uuid.New(), day: usage.Day.At(time.Now())}
	u.wantComplete("without a cursor", false)
	return u
}

func (u *logClient) batch(sums usage.Sums) usage.Batch {
	entries := []usage.Entry{{Project: u.project, Sums: sums}}
	return usage.Batch{Writer: rand.Text(), Hour: usage.Hour.At(u.day.Start()), Finest: usage.Hour, Entries: entries, IsLogged: true}
}

var oneRequest = usage.Sums{Counts: usage.Counts{Requests: 1}}

func (u *logClient) write(times int) {
	for range times {
		usagetest.AddAll(u.t, u, u.batch(oneRequest))
	}
}

// writeOnly writes one request to a single period, without rolling it up or logging it, as a usage copy does.
func (u *logClient) writeOnly(unit usage.Unit) {
	b := u.batch(oneRequest)
	b.Finest = unit
	b.SkipRollup = true
	b.IsLogged = false
	usagetest.AddAll(u.t, u, b)
}

func (u *logClient) wantComplete(when string, want bool) map[uuid.UUID]usage.Totals {
	u.t.Helper()
	changes, err := u.Changes(u.t.Context(), u.day, u.cursor)
	if err != nil || changes.IsComplete != want {
		u.t.Errorf("%s: IsComplete is %v with the error %v, want %v", when, changes.IsComplete, err, want)
	}
	u.cursor = changes.Next
	return changes.Totals
}

// editRecord rewrites the log record at the given rank in the sorted set.
func (u *logClient) editRecord(rank int64, edit func(record string) string) error {
	ctx := u.t.Context()
	key := changesKey(u.day)
	record := u.client.ZRange(ctx, key, rank, rank).Val()[0]
	score := u.client.ZScore(ctx, key, record).Val()
	must(u.t, u.client.ZRem(ctx, key, record).Err())
	return u.client.ZAdd(ctx, key, redis.Z{Score: score, Member: edit(record)}).Err()
}

func TestChanges_ReportTotalsOnlyForAPITraffic(t *testing.T) {
	t.Parallel()
	u := newLogClient(t, redistest.Start(t, "--appendonly", "no").Client(t))
	u.writeOnly(usage.Month)
	u.wantComplete("after a copy of the month", false)

	totals := func(requests, credits int64) map[uuid.UUID]usage.Totals {
		day := usage.Amount{Requests: requests, Credits: credits}
		return map[uuid.UUID]usage.Totals{u.project: {Day: day, Month: usage.Amount{Requests: requests + 1, Credits: credits}}}
	}
	for _, step := range []struct {
		name string
		sums usage.Sums
		want map[uuid.UUID]usage.Totals
	}{
		{"a request", oneRequest, totals(1, 0)},
		{"a charge", usage.Sums{Credits: 1e15}, totals(1, 1e15)},
		{"a refusal", usage.Sums{Counts: usage.Counts{Limited: 1}}, totals(1, 1e15)},
		{"a lock request", usage.Sums{Counts: usage.Counts{LockRequests: 1}}, nil},
	} {
		usagetest.AddAll(t, u, u.batch(step.sums))
		if got := u.wantComplete(step.name, true); !maps.Equal(got, step.want) {
			t.Errorf("after %s, the changes are %v, want %v", step.name, got, step.want)
		}
	}
}

func TestChanges_AreIncompleteAfterDamageAndThenRecover(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	for name, damage := range map[string]func(*logClient) error{
		"an evicted log":     func(u *logClient) error { return client.Del(ctx, changesKey(u.day)).Err() },
		"an evicted day":     func(u *logClient) error { return client.Del(ctx, sumsKey(u.day)).Err() },
		"an evicted month":   func(u *logClient) error { return client.Del(ctx, sumsKey(usage.Month.At(u.day.Start()))).Err() },
		"evicted summaries":  func(*logClient) error { return client.Del(ctx, periodsKey).Err() },
		"a wrong type":       func(u *logClient) error { return client.Set(ctx, changesKey(u.day), "text", 0).Err() },
		"a lost last record": func(u *logClient) error { return client.ZPopMax(ctx, changesKey(u.day)).Err() },
		"a foreign member": func(u *logClient) error {
			return client.ZAdd(ctx, changesKey(u.day), redis.Z{Score: math.Inf(1), Member: "text"}).Err()
		},
		"a lost line": func(u *logClient) error {
			return u.editRecord(-2, func(r string) string { return r[:strings.Index(r, "\n")+1] })
		},
		"a bad number": func(u *logClient) error {
			return u.editRecord(-1, func(r string) string { return strings.Replace(r, "\n", "\nx", 1) })
		},
		"a copy": func(u *logClient) error {
			u.writeOnly(usage.Day)
			u.writeOnly(usage.Month)
			return nil
		},
		"a shortage of memory": func(*logClient) error {
			_, err := New(client).EvictUsage(ctx, slog.New(slog.DiscardHandler))
			return err
		},
	} {
		for laterWrites := range 2 {
			must(t, client.FlushAll(ctx).Err())
			u := newLogClient(t, client)
			u.write(2)
			must(t, damage(u))
			u.write(laterWrites)

			u.wantComplete("after "+name, false)
			u.write(1)
			u.wantComplete("at the second read after "+name, true)
		}
	}
}

func TestChanges_AreBounded(t *testing.T) {
	t.Parallel()
	const mostRecords = 2000
	ctx := t.Context()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	u := newLogClient(t, client)
	key := changesKey(u.day)

	must(t, client.ZAdd(ctx, key, redis.Z{Score: float64(time.Now().Add(-time.Minute).UnixMicro()), Member: "old"}).Err())
	u.write(recordsPerRead + 1)
	if got := u.wantComplete("with two pages", true)[u.project].Day.Requests; got != recordsPerRead+1 {
		t.Errorf("after reading two pages: got %d requests, want %d", got, recordsPerRead+1)
	}
	if client.ZScore(ctx, key, "old").Err() == nil {
		t.Error("the log has a record that is a minute old, want it evicted")
	}

	u.write(mostRecords + 1)
	u.wantComplete("after an overflow", false)
	if records, ttl := client.ZCard(ctx, key).Val(), client.TTL(ctx, key).Val(); records > mostRecords || ttl <= 0 {
		t.Errorf("the log has %d records and the TTL %v, want at most %d, and a TTL", records, ttl, mostRecords)
	}
}

func TestChanges_ReadExtendsIdleLogTTLEvenWhenRedisIsFull(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	client := redistest.Start(t, "--appendonly", "no").Client(t)
	u := newLogClient(t, client)
	key := changesKey(u.day)

	must(t, client.Del(ctx, key).Err())
	must(t, client.ZAdd(ctx, key, redis.Z{Score: 7, Member: "7 0 0 0\n"}).Err()) // a record timestamped in 1970
	must(t, client.Expire(ctx, key, 50*time.Second).Err())
	must(t, client.ConfigSet(ctx, "maxmemory", "1").Err())
	u.cursor.Record = 7

	u.wantComplete("after a quiet time", true)
	if ttl := client.TTL(ctx, key).Val(); ttl <= time.Minute {
		t.Errorf("after a read, the log has the TTL %v, want over a minute", ttl)
	}
}

func TestChanges_NeedOnlyDocumentedPermissions(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	manual, err := os.ReadFile("../../../../../docs/redis.md")
	must(t, err)
	rules := regexp.MustCompile(`user gateway (on >PASSWORD .*)`).FindSubmatch(manual)
	if rules == nil {
		t.Fatal("redis.md has no line for the user gateway")
	}
	must(t, server.Client(t).ACLSetUser(t.Context(), "gateway", strings.Fields(string(rules[1]))...).Err())

	client := redis.NewClient(&redis.Options{Addr: server.Addr, Username: "gateway", Password: "PASSWORD"})
	defer client.Close() //nolint:errcheck // the test is over
	u := newLogClient(t, client)
	u.write(1)
	u.wantComplete("with the manual's user", true)

	// A Redis user that can't trim or expire the log must still be able to write usage, without making the log grow.
	for _, denied := range []string{"-zremrangebyrank", "-expire"} {
		must(t, server.Client(t).ACLSetUser(t.Context(), "gateway", "+@write", denied).Err())
		u.write(5)
		if records := client.ZCard(t.Context(), changesKey(u.day)).Val(); records > 2 {
			t.Errorf("with %s, the log grew from 2 records to %d", denied, records)
		}
		if _, err := u.Changes(t.Context(), u.day, u.cursor); !errors.Is(err, usage.ErrLogForbidden) {
			t.Errorf("with %s, reading the log got %v, want %q", denied, err, usage.ErrLogForbidden)
		}
	}

	must(t, server.Client(t).ACLSetUser(t.Context(), "gateway", "+@write", "resetkeys").Err())
	if _, err := u.Changes(t.Context(), u.day, u.cursor); !errors.Is(err, usage.ErrLogForbidden) {
		t.Errorf("without access to its key, reading the log got %v, want %q", err, usage.ErrLogForbidden)
	}
}

func TestChanges_WorkInACluster(t *testing.T) {
	t.Parallel()
	cluster := redistest.StartCluster(t)
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{cluster.Nodes[0].Addr}})
	defer client.Close() //nolint:errcheck // the test is over

	u := newLogClient(t, client)
	u.write(1)
	u.wantComplete("after a write", true)
}
