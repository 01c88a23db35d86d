package e2e

import (
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// TestPolicyFile_Reloads revokes a key, breaks the file and repairs it. Another client's requests must all succeed
// meanwhile.
func TestPolicyFile_Reloads(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	revoked := func(keys string) string {
		return fixture.LockQuota(project, 1_000_000) + fmt.Sprintf("    revoked_keys: [%s]\n", keys)
	}
	path := harness.WriteFile(t, "policy.yaml", revoked(""))
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": path})
	defer readContinuously(t, g.Client(t, project))()
	old := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_old"}))
	old.Read("key").Free()

	harness.Rewrite(t, path, revoked("key_old"))
	testkit.Eventually(t, "the key is revoked", func() bool { return old.Read("key").Status == 401 })

	harness.Rewrite(t, path, "default: [\n")
	testkit.Eventually(t, "the invalid file is logged", func() bool { return hasLoggedError(g, path) })
	old.Read("key").Want(401, "unauthorized").Mentions("revoked")

	harness.Rewrite(t, path+".new", revoked("key_new"))
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
	next := g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_new"}))
	testkit.Eventually(t, "the repaired file applies", func() bool { return next.Read("key").Status == 401 })
	old.Read("key").Want(401, "unauthorized").Mentions("revoked")
}

// hasLoggedError reports whether the service log has an error that mentions words.
func hasLoggedError(g *harness.Gateway, words string) bool { return hasLogged(g, "ERROR", words) }

// readContinuously reads a lock until stop is called. Any failed read fails the test.
func readContinuously(t *testing.T, c *harness.Client) (stop func()) {
	return readEvery(t, c, 10*time.Millisecond)
}

// readEvery is like readContinuously, with the given pause between reads.
func readEvery(t *testing.T, c *harness.Client, pause time.Duration) (stop func()) {
	var stopped atomic.Bool
	var reading sync.WaitGroup
	reading.Go(func() {
		for !stopped.Load() {
			r, err := c.Send(harness.Read("key"))
			if err == nil {
				err = r.Check(200, "")
			}
			if err != nil {
				t.Errorf("a request failed during a reload: %v", err)
				return
			}
			time.Sleep(pause)
		}
	})
	return func() {
		stopped.Store(true)
		reading.Wait()
	}
}
