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
	"github.com/project-locks/gateway/internal/testkit"
)

// TestPolicyFile_Reloads revokes a key, breaks the file and repairs it, while another client loses no
// request.
func TestPolicyFile_Reloads(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	revoked := func(keys string) string {
		return lockQuota(project, 1_000_000) + fmt.Sprintf("    revoked_keys: [%s]\n", keys)
	}
	path := writeFile(t, "policy.yaml", revoked(""))
	g := start(t, settings{"GATEWAY_POLICY_FILE": path})
	defer readContinuously(t, g.client(t, project))()
	old := g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_old"}))
	old.read("key").free()

	rewrite(t, path, revoked("key_old"))
	testkit.Eventually(t, "the key is revoked", func() bool { return old.read("key").status == 401 })

	rewrite(t, path, "default: [\n")
	testkit.Eventually(t, "the invalid file is logged", func() bool { return g.hasLoggedError(path) })
	old.read("key").want(401, "unauthorized").mentions("revoked")

	rewrite(t, path+".new", revoked(""))
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the key is valid again", func() bool { return old.read("key").status == 200 })
}

// hasLoggedError reports whether the service log has an error that mentions words.
func (g *gateway) hasLoggedError(words string) bool { return g.hasLogged("ERROR", words) }

// readContinuously reads a lock until stop is called, and fails the test if a read does.
func readContinuously(t *testing.T, c *client) (stop func()) {
	return readEvery(t, c, 10*time.Millisecond)
}

// readEvery is readContinuously with another pause between the reads.
func readEvery(t *testing.T, c *client, pause time.Duration) (stop func()) {
	var stopped atomic.Bool
	var reading sync.WaitGroup
	reading.Go(func() {
		for !stopped.Load() {
			r, err := c.send(read("key"))
			if err == nil {
				err = r.check(200, "")
			}
			if err != nil {
				t.Errorf("a reload lost a request: %v", err)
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
