package redisstore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

func runOptional(t *testing.T, url string, mode Mode) {
	storetest.RunOptional(t, func(t *testing.T) storetest.Harness {
		s := openWith(t, url, mode, timeout)
		return storetest.NewHarness(s, s.setNow)
	})
}

func TestOptionalFeatures(t *testing.T) {
	t.Parallel()
	runOptional(t, redistest.Start(t).URL(), Single)
}

func TestCallers_AreBoundedAndCountedOnAFullServer(t *testing.T) {
	t.Parallel()
	server, project := redistest.Start(t, "--appendonly", "no"), uuid.New()
	s, client, key := openStore(t, server.URL()), server.Client(t), hashTag(project)+":callers"
	expect := func(caller uuid.UUID, want int64) {
		t.Helper()
		charge := ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Caller: caller, CallerLimit: 5}
		if d, err := s.Decide(t.Context(), charge, lockcore.Command{}); err != nil || !d.Quota.Admitted || d.Quota.CallerUsed != want {
			t.Fatalf("counting a request: got %+v, %v; want the caller's count to be %d", d.Quota, err, want)
		}
	}
	s.setNow(locktest.T)
	expect(locktest.Me, 1)
	const fill = "for i = 1, ARGV[1] do redis.call('HSET', KEYS[1], i, '1') end return 0"
	must(t, client.WithTimeout(time.Minute).Eval(t.Context(), fill, []string{key}, ratelimit.MaxCallers-2).Err())
	must(t, client.ConfigSet(t.Context(), "maxmemory", "1").Err())
	last := &batcher.Call{Charge: ratelimit.Charge{Project: project, Counter: ratelimit.Requests, Caller: locktest.Other, CallerLimit: 5}}
	tooMany := &batcher.Call{Charge: last.Charge}
	tooMany.Charge.Caller = uuid.New()
	if s.run([]*batcher.Call{last, tooMany}); last.Decision.Quota.CallerUsed != 1 || tooMany.Decision.Quota.CallerUsed != 0 {
		t.Fatalf("two new callers in one script run: got %+v and %+v, want only the first caller to be counted", last, tooMany)
	}
	expect(uuid.New(), 0)
	expect(locktest.Me, 2)
	s.setNow(locktest.T.Add(ratelimit.Length))
	expect(locktest.Me, 1)
	if fields, ttl := client.HLen(t.Context(), key).Val(), client.TTL(t.Context(), key).Val(); fields != 2 || ttl <= 0 {
		t.Errorf("in the next minute: got %d fields and TTL %v, want 2 fields and a positive TTL", fields, ttl)
	}
}

func TestExport_ReadsFormat1AndNamesDamagedRecords(t *testing.T) {
	t.Parallel()
	server, id, lease := redistest.Start(t), backend.LockID{Project: uuid.New(), Key: "fence"}, locktest.Held(locktest.T)
	s, client, key := openStore(t, server.URL()), server.Client(t), writeKeys(id.Project, id.Key)[3]
	must(t, client.HSet(t.Context(), key, "owner", lease.Owner.String(), "fence", lease.FencingToken,
		"expires", lease.ExpiresAt.UnixMilli(), "deadline", lease.Deadline().UnixMilli()).Err())
	if got, err := s.Export(t.Context()); err != nil || got.Leases[id] != lease {
		t.Errorf("exported %+v, %v; want %+v", got, err, lease)
	}
	must(t, client.Set(t.Context(), key, "damaged", 0).Err())
	if _, err := s.Export(t.Context()); !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), key) {
		t.Errorf("exporting a damaged record: got error %v, want %v naming the key", err, store.ErrCorrupt)
	}
}
