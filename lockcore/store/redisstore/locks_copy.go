package redisstore

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

var (
	//go:embed lua/export.lua
	exportScript string
	//go:embed lua/import.lua
	importScript string
)

// Export implements backend.Backend. It scans all keys for leases and fencing counters. It can't rely on the per-project
// sorted sets, because they omit leases in format 1.
func (s *redisStore) Export(ctx context.Context) (backend.Snapshot, error) {
	all := backend.NewSnapshot()
	if only, ok := s.client.(*redis.Client); ok && s.redirects(ctx, only) {
		return all, errOneNode // otherwise this node's keys would be mistaken for the whole store
	}

	hash, err := s.loadScript(ctx, exportScript)
	if err != nil {
		return all, err
	}

	return all, s.scan(ctx, "{*}:*", func(server *redis.Client, keys []string) error {
		pipe := server.Pipeline()
		replies := map[string]*redis.Cmd{}
		for _, key := range keys {
			if lock, ok := parseLeaseKey(key); ok && !store.IsProbe(lock.Project) {
				replies[key] = pipe.EvalSha(ctx, hash, []string{key}, "lease")
			} else if _, ok := parseFenceKey(key); ok {
				replies[key] = pipe.EvalSha(ctx, hash, []string{key}, "fence")
			}
		}

		_, _ = pipe.Exec(ctx) // each reply has its own error
		for key, reply := range replies {
			if err := addExported(all, key, reply); err != nil {
				return fmt.Errorf("key %q: %w", key, err)
			}
		}
		return nil
	})
}

// Inspect returns the server's time and whether it's a replica. It writes nothing, because "gateway store copy" calls
// it on a source that may be read-only.
func (s *redisStore) Inspect(ctx context.Context) (now time.Time, replica bool, err error) {
	if now, err = s.client.Time(ctx).Result(); err != nil {
		return now, false, s.explain(err)
	}
	if s.cluster != nil { // in a cluster, only primaries are read
		return now, false, nil
	}

	role := s.client.InfoMap(ctx, "replication").Item("Replication", "role") // empty if the provider hides it
	return now, role == "slave", nil
}

// addExported adds a reply from export.lua to a snapshot.
func addExported(all backend.Snapshot, key string, reply *redis.Cmd) error {
	record, err := reply.Text()
	if err != nil {
		return convertError(err)
	}

	if project, ok := parseFenceKey(key); ok {
		all.Fences[project], err = strconv.ParseInt(record, 10, 64)
	} else if lock, _ := parseLeaseKey(key); record != "" {
		all.Leases[lock], err = parseRecord(record)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", store.ErrCorrupt, err)
	}
	return nil
}

// parseRecord reads a lease in format 2.
func parseRecord(record string) (lockcore.Lease, error) {
	r := replyReader{rest: record}
	var l lockcore.Result
	owner, err := uuid.Parse(r.word())
	r.lease(&l)
	lease := lockcore.Lease{Owner: owner, FencingToken: l.FencingToken, ExpiresAt: l.ExpiresAt, AcquiredAt: l.AcquiredAt, Holder: l.Holder}
	return lease, cmp.Or(err, r.err)
}

// Import implements backend.Backend.
func (s *redisStore) Import(ctx context.Context, part backend.Snapshot) error {
	hash, err := s.loadScript(ctx, importScript)
	if err != nil {
		return err
	}

	// Group the leases by project, because import.lua runs once for each project.
	locks := map[uuid.UUID][]string{}
	args := map[uuid.UUID][]any{}
	for id, l := range part.Leases {
		c := ledger.Version{Owner: l.Owner, Holder: l.Holder, Fence: l.FencingToken, Expires: l.ExpiresAt.UnixMilli(), Acquired: l.AcquiredAt.UnixMilli()}
		locks[id.Project] = append(locks[id.Project], id.Key)
		args[id.Project] = append(args[id.Project], id.Key, recordOf(c))
	}

	pipe := s.client.Pipeline()
	replies := map[uuid.UUID]*redis.Cmd{}
	for project, last := range part.Fences {
		replies[project] = pipe.EvalSha(ctx, hash, writeKeys(project, locks[project]...), append([]any{last}, args[project]...)...)
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return convertError(err)
	}

	// The script returns "" or the key of a lock that has a conflicting lease.
	for project, reply := range replies {
		if lock := reply.Val(); lock != "" {
			return fmt.Errorf("project %s, key %q: %w", project, lock, backend.ErrConflict)
		}
	}
	return nil
}

// loadScript composes a script, loads it into all primaries, and returns its hash.
func (s *redisStore) loadScript(ctx context.Context, part string) (hash string, err error) {
	script := redis.NewScript(s.script.Load().compose(part))
	return script.Hash(), s.eachPrimary(ctx, func(ctx context.Context, server *redis.Client) error {
		return script.Load(ctx, server).Err()
	})
}
