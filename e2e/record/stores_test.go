package record

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// store is an empty store to record on.
type store struct {
	name             string // its directory in lockcore/store and in the archive
	url, registryURL string
	hasFutureClock   bool
	isShared         bool // true if an app can use it alongside the gateway

	markUsage func(*recording) // records the end of the usage change log; nil if the store has no such log
	save      func(*recording) // copies the store's data once the gateway has been killed
}

func localStore(t *testing.T) store {
	dir := t.TempDir()
	save := func(r *recording) {
		for _, name := range []string{"locks.db", "locks.db.audit", "locks.db.counts", "locks.db.usage", "registry.db"} {
			r.files[name] = harness.ReadFile(r.t, filepath.Join(dir, name))
		}
		r.files["registry.json"] = asJSON(r.t, r.registry)
		r.listCounters()
	}
	return store{name: "boltstore", url: "bolt://" + dir + "/locks.db", registryURL: "bolt://" + dir + "/registry.db", save: save}
}

// dumpNoise matches pg_dump's comments, blank lines, session settings and psql commands. The tests send the dump
// straight to the server, which doesn't know psql's commands and may be too old for some settings.
var dumpNoise = regexp.MustCompile(`(?m)^(--.*|SET \w+ = .*;|SELECT pg_catalog\.set_config.*|\\(un)?restrict .*|)\n`)

func postgresStore(t *testing.T) store {
	url := pgtest.Start(t).URL()
	pgDump := testkit.Program(t, "pg_dump")

	save := func(r *recording) {
		dump := run(r.t, pgDump, "--inserts", "--no-owner", url)
		r.files["dump.sql"] = "SET standard_conforming_strings = on;\n" + dumpNoise.ReplaceAllString(dump, "")
		r.files["answers.txt"] = r.queryLog(r.files["audit.jsonl"])
		r.files["registry.json"] = asJSON(r.t, r.registry)
		r.listCounters()
	}
	return store{name: "pgstore", url: url, registryURL: url, isShared: true, save: save}
}

func redisStore(t *testing.T) store {
	dir := t.TempDir()
	server := startFutureRedis(t, dir)
	addTwoReplicas(t, server)

	markUsage := func(r *recording) {
		key := "{audit}{usage}:changes:day:" + time.Now().UTC().Format(time.DateOnly)
		last, err := server.Client(r.t).ZRangeWithScores(r.t.Context(), key, -1, -1).Result()
		if len(last) == 0 {
			r.t.Fatalf("reading %s: got no record and error %v, want the last record", key, err)
		}
		r.records["changes"] = object{"after": int64(last[0].Score), "projects": lateProjects}
	}
	save := func(r *recording) {
		r.files["appendonly.aof"] = harness.ReadFile(r.t, filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof"))
		r.listCounters()
		r.listBalances()
	}
	return store{
		name: "redisstore", url: server.URL(), registryURL: harness.BoltURL(t),
		hasFutureClock: true, isShared: true, markUsage: markUsage, save: save,
	}
}

// addTwoReplicas returns once two replicas are ready to confirm, so that the gateway records their state.
func addTwoReplicas(t *testing.T, primary *redistest.Server) {
	client := primary.Client(t)
	must(t, client.ConfigSet(t.Context(), "repl-diskless-sync-delay", "0").Err())
	must(t, client.ConfigSet(t.Context(), "repl-ping-replica-period", "1").Err()) // raises the offsets above 0
	for range 2 {
		redistest.Start(t, "--replicaof", strings.Replace(primary.Addr, ":", " ", 1))
	}

	isReady := regexp.MustCompile(`state=online,offset=[1-9]`)
	testkit.Eventually(t, "two replicas are in sync", func() bool {
		return len(isReady.FindAllString(client.Info(t.Context(), "replication").Val(), -1)) == 2
	})
}

// startFutureRedis starts a server with its data in dir and its clock set by testdata/clock.c.
func startFutureRedis(t *testing.T, dir string) *redistest.Server {
	library := filepath.Join(t.TempDir(), "clock.so")
	run(t, "cc", "-shared", "-fPIC", "-o", library, "testdata/clock.c")

	t.Setenv("LD_PRELOAD", library)
	server := redistest.Start(t, "--dir", dir)
	t.Setenv("LD_PRELOAD", "") // other programs keep the real clock

	now, err := server.Client(t).Time(t.Context()).Result()
	must(t, err)
	if now.Before(time.Now().AddDate(80, 0, 0)) {
		t.Fatalf("Redis's clock shows %v, so the recorded keys would expire: record on Linux with a dynamically linked redis-server", now)
	}
	return server
}
