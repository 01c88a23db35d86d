package redisstore

import (
	"io"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/creditbucket"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

var (
	twoPermits      = ratelimit.Limit{Max: 2}
	perMinuteBucket = ratelimit.Limit{Period: time.Minute, Max: 600}
)

func forNewCaller(level ratelimit.Limit) ratelimit.Limit {
	level.Scope = ratelimit.PerCaller
	level.ID = uuid.New()
	return level
}

func shareOf(level ratelimit.Limit, amount int64) ratelimit.Total {
	return ratelimit.Total{Level: level, Amount: amount, Max: level.Max}
}

func (c customer) take(totals ...ratelimit.Total) ratelimit.Charge {
	return ratelimit.Charge{Project: c.project, Counter: ratelimit.Requests, Totals: &ratelimit.Totals{Quotas: totals}}
}

// wantLevel sends a charge, then checks whether it was admitted and the resulting level of its first total.
func (c customer) wantLevel(step string, charge ratelimit.Charge, admitted bool, level float64) {
	c.Helper()
	result := decide(c.T, c.store, charge, lockcore.Command{}).Quota
	got := float64(result.Taken.At(0))
	if charge.Totals.Quotas[0].Level.Period > 0 {
		got += float64(result.Reserved.At(0)) / 1e6
	}

	if result.Admitted != admitted || got != level {
		c.Fatalf("%s: got admitted=%t and level %v, want %t and %v", step, result.Admitted, got, admitted, level)
	}
}

// endLevel renews or settles the amount that a request holds against a level.
func (c customer) endLevel(level ratelimit.Limit, renewed int64, end ratelimit.End) {
	charge := c.take(ratelimit.Total{Level: level, Renewed: renewed})
	charge.Totals.Settles = true
	charge.Totals.Ends = []ratelimit.End{end}
	decide(c.T, c.store, charge, lockcore.Command{})
}

func testPermits(c customer) {
	request := c.take(shareOf(twoPermits, 1))
	c.wantLevel("first request", request, true, 1)
	c.wantLevel("second request", request, true, 2)
	c.wantLevel("third request", request, false, 2)

	c.endLevel(twoPermits, 0, madeAt(0, 1, 0))
	c.wantLevel("request after a permit is returned", request, true, 2)

	c.at(9)
	c.endLevel(twoPermits, 1, madeAt(0, 1, 0))
	c.wantLevel("request just before the unrenewed permit expires", request, false, 2)
	c.at(10)
	c.wantLevel("request after the unrenewed permit expires", request, true, 2)

	callers := forNewCaller(twoPermits)
	c.wantLevel("request for a per-caller permit", c.take(shareOf(callers, 1)), true, 1)
	c.endLevel(callers, 0, madeAt(10, 1, 0))
	if keys := c.client.Keys(c.Context(), hashTag(c.project)+":permits:*").Val(); len(keys) != 1 {
		c.Errorf("after the caller's request ended: got permit keys %q, want only the project's", keys)
	}
}

func testBucket(c customer) {
	c.wantLevel("first request", c.take(shareOf(perMinuteBucket, 500)), true, 500)
	c.wantLevel("request that doesn't fit in the bucket", c.take(shareOf(perMinuteBucket, 101)), false, 500)

	c.endLevel(perMinuteBucket, 0, ratelimit.End{Amount: 500, Used: 200})
	c.wantLevel("request after a refund on a full server", c.take(shareOf(perMinuteBucket, 400)), true, 600)

	c.endLevel(perMinuteBucket, 0, ratelimit.End{Amount: 400, Used: 1000})
	c.store.setNow(locktest.T.Add(time.Minute - 25*time.Millisecond))
	c.wantLevel("request while the bucket is overdrawn", c.take(shareOf(perMinuteBucket, 1)), false, 600.25)

	key := hashTag(c.project) + ":bucket:60:" + uuid.Nil.String()
	if ttl := c.client.TTL(c.Context(), key).Val(); ttl < time.Minute || ttl > 2*time.Minute {
		c.Errorf("a bucket that needs two minutes to refill expires in %v, want one to two minutes", ttl)
	}

	larger := perMinuteBucket
	larger.Max = 6000
	c.at(1)
	c.wantLevel("request after the bucket's capacity is raised", c.take(shareOf(larger, 1)), true, 1101)

	c.at(600)
	c.wantLevel("oversized request against a full bucket", c.take(shareOf(perMinuteBucket, 5000)), true, 5000)
	c.wantLevel("request from a new caller on a full server", c.take(shareOf(forNewCaller(perMinuteBucket), 5)), true, 0)
}

func testLevelsTogether(c customer) {
	request := func(cost int64) ratelimit.Charge {
		charge := c.reserve(cost, 2000, 0)
		charge.Limit = 3
		charge.Totals.Quotas = append(charge.Totals.Quotas, shareOf(twoPermits, 1), shareOf(perMinuteBucket, cost))
		return charge
	}
	batch := []*batcher.Call{{Charge: request(500)}, {Charge: request(200)}, {Charge: request(50)}, {Charge: request(1)}}
	if runs := len(c.store.group(batch)); runs != 1 {
		c.Errorf("grouping the batch: got %d script runs, want 1", runs)
	}

	c.store.run(batch)
	for i, want := range []ratelimit.Counts{
		ratelimit.NewCounts(500, 1, 500), ratelimit.NewCounts(500, 1, 500), ratelimit.NewCounts(550, 2, 550), ratelimit.NewCounts(550, 2, 550),
	} {
		got := batch[i].Decision.Quota
		if got.Taken != want || got.Used != want.At(1) {
			c.Errorf("request %d: got %d requests this minute, %d quota credits, %d permits and %d bucket credits; want %d, %d, %[6]d and %[7]d; error %v",
				i+1, got.Used, got.Taken.At(0), got.Taken.At(1), got.Taken.At(2), want.At(1), want.At(0), batch[i].Err)
		}
	}
}

func TestBuckets_NumberOfPerCallerBucketsIsBounded(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	c := customer{t, openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard), server.Client(t), uuid.New()}
	c.at(0)

	// Fill all but one entry of the index with callers whose buckets will have refilled after one second.
	index := hashTag(c.project) + ":buckets"
	others := make([]redis.Z, creditbucket.MaxCallers-1)
	for i := range others {
		others[i] = redis.Z{Score: float64(locktest.T.Add(time.Second).UnixMilli()), Member: strconv.Itoa(i)}
	}
	must(t, c.client.ZAdd(t.Context(), index, others...).Err())

	last, late := forNewCaller(perMinuteBucket), forNewCaller(perMinuteBucket)
	c.wantLevel("request from the last caller that fits in the index", c.take(shareOf(last, 300)), true, 300)
	c.wantLevel("request from a caller that doesn't fit in the index", c.take(shareOf(late, 300)), true, 0)
	c.endLevel(late, 0, ratelimit.End{Used: 900})
	c.wantLevel("request from the untracked caller after a settlement", c.take(shareOf(late, 300)), true, 0)
	c.wantLevel("request that doesn't fit in the tracked caller's bucket", c.take(shareOf(last, 301)), false, 300)

	c.at(1)
	c.wantLevel("request from the untracked caller after the other buckets have refilled", c.take(shareOf(late, 300)), true, 300)
	size, ttl := c.client.ZCard(t.Context(), index).Val(), c.client.TTL(t.Context(), index).Val()
	if size != 2 || ttl <= 0 || ttl > 30*time.Second {
		t.Errorf("the index has %d buckets and expires in %v, want 2 buckets and expiry within 30 seconds", size, ttl)
	}
}
