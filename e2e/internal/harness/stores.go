package harness

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// BoltURL returns the URL of an empty local store.
func BoltURL(t testing.TB) string { return "bolt://" + filepath.Join(t.TempDir(), "locks.db") }

// StartRedis starts a Redis server with an append-only file.
func StartRedis(t testing.TB) *redistest.Server { return redistest.Start(t) }

// StartVolatileRedis starts a Redis server that writes nothing to disk. Gateways warn about it, and refuse acquires that
// come through a proxy.
func StartVolatileRedis(t testing.TB) *redistest.Server {
	return redistest.Start(t, "--appendonly", "no")
}

// EachStore runs a test on a gateway with each kind of store, in parallel.
func EachStore(t *testing.T, test func(t *testing.T, g *Gateway)) {
	EachStoreURL(t, func(t *testing.T, url string) { test(t, Start(t, Settings{"GATEWAY_STORE": url})) })
}

// EachStoreURL runs a test with an empty store of each kind, in parallel.
func EachStoreURL(t *testing.T, test func(t *testing.T, url string)) {
	EachStoreKind(t, func(t *testing.T, newStore func(testing.TB) string) { test(t, newStore(t)) })
}

// EachStoreKind is like EachStoreURL, for tests that need several stores of the same kind. Each call to newStore
// returns the URL of a new, empty store.
func EachStoreKind(t *testing.T, test func(t *testing.T, newStore func(testing.TB) string)) {
	stores := map[string]func(testing.TB) string{
		"bolt": BoltURL, "redis": func(t testing.TB) string { return StartRedis(t).URL() },
		"postgres": func(t testing.TB) string { return pgtest.Start(t).URL() },
	}
	cases := Together(t)
	defer cases.Wait()
	for _, kind := range slices.Sorted(maps.Keys(stores)) {
		cases.Run(kind, func(t *testing.T) { test(t, stores[kind]) })
	}
}
