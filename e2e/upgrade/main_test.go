// Package upgrade tests that the gateway can share its stores with the previous release, and that it can read the audit
// logs of every release. rolling_test.go runs a whole upgrade and its rollback. The other files each cover one kind of
// shared state.
//
// Defaults can differ between the two releases, so a test spells out the settings and policy fields that it relies on.
//
// make test-all runs this suite without the race detector, because other suites cover the same code paths.
package upgrade

import (
	"maps"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestMain(m *testing.M) { harness.Suite{Share: harness.UpgradeShare}.Run(m) }

// eachStore runs a test on Redis and on PostgreSQL, concurrently. It passes the URL of an empty store.
func eachStore(t *testing.T, test func(t *testing.T, store string)) {
	stores := harness.Together(t)
	stores.Run("redis", func(t *testing.T) { test(t, harness.StartRedis(t).URL()) })
	stores.Run("postgres", func(t *testing.T) { test(t, pgtest.Start(t).URL()) })
	stores.Wait()
}

// sharedSettings returns settings for gateways of both releases: the given ones, a secret and the policy, if any. If
// they have an upstream, forwarded requests need a credential unless the policy or the given settings say otherwise.
func sharedSettings(t *testing.T, policy string, given harness.Settings) harness.Settings {
	all := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret()}
	if given["GATEWAY_UPSTREAM"] != "" {
		all["GATEWAY_PROXY_AUTH"] = "required"
	}
	if policy != "" {
		all["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", policy)
	}
	maps.Copy(all, given)
	return all
}

// startBoth starts a gateway of the previous release and then one of this release, both with sharedSettings.
func startBoth(t *testing.T, policy string, given harness.Settings) (previous, current *harness.Gateway) {
	t.Helper()
	shared := sharedSettings(t, policy, given)
	return harness.StartPrevious(t, shared), harness.Start(t, shared)
}

// bothWays runs a check twice, with the releases' roles swapped.
func bothWays(t *testing.T, previous, current *harness.Gateway, check func(t *testing.T, first, second *harness.Gateway)) {
	t.Run("previous first", func(t *testing.T) { check(t, previous, current) })
	t.Run("current first", func(t *testing.T) { check(t, current, previous) })
}
