package assembly_test

import (
	"os"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestPolicy_AppliesChangeMadeDuringSlowStartup(t *testing.T) {
	t.Parallel()
	path := writePolicy(t, "default: {requests_per_minute: 5}")
	log := &testkit.Log{}

	slowStore := func(options store.Options) (store.Store, error) {
		must(t, os.WriteFile(path, []byte("default: {requests_per_day: 7}"), 0o600))
		time.Sleep(2500 * time.Millisecond) // long enough for two polls of the file, which the test can't observe
		return newStore(t)(options)
	}
	open(t, gateway.Config{Store: slowStore, Secret: secret, PolicyFile: path, Logger: log.Logger()})

	testkit.Eventually(t, "the second version of the policy", func() bool { return log.Count("policy loaded") == 2 })
}
