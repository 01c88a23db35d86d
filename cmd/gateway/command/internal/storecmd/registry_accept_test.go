package storecmd

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

// Follows "After a restore" in docs/registry.md, for a registry in a local file.
func TestRegistryAccept_AfterRestoringAFile(t *testing.T) {
	t.Parallel()
	g, s := clitest.StartRegistry(t, app, nil)
	path := strings.TrimPrefix(s.Environ["GATEWAY_REGISTRY"], "bolt://")
	restart := func(whileStopped func() error) {
		t.Helper()
		g.ShutDown()
		if err := whileStopped(); err != nil {
			t.Fatal(err)
		}
		g, s = clitest.StartRegistry(t, app, map[string]string{"GATEWAY_STORE": s.Environ["GATEWAY_STORE"], "GATEWAY_REGISTRY": "bolt://" + path})
		s.Environ["GATEWAY_ADMIN_ADDR"] = g.AdminListener.Addr().String()
	}

	acme := s.Word("project add acme")
	s.Succeeds("registry accept", "nothing was accepted")

	var backup []byte
	restart(func() (err error) {
		backup, err = os.ReadFile(path)
		return err
	})
	s.Succeeds("project remove acme")
	restart(func() error { return os.WriteFile(path, backup, 0o600) })

	s.Fails("status", "lacks confirmed changes", "ends with change 1", "is missing change 2", "gateway registry accept")
	s.Succeeds("audit --path /registry --since 1h", "DELETE /registry/projects/"+acme)
	s.Succeeds("project remove acme")
	s.Fails("status", "lacks confirmed changes")

	s.Succeeds("registry accept", "Accepted the loss of the changes up to number 2")
	s.Succeeds("status")
	restart(func() error { return nil })
	s.Succeeds("status")
}

func TestRegistryAccept_UsesTheNextGatewayOfAList(t *testing.T) {
	t.Parallel()
	_, s := clitest.StartRegistry(t, app, nil)
	cutOff := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer cutOff.Close()

	s.Environ["LOCKS_URL"] = cutOff.URL + "," + s.Environ["LOCKS_URL"]
	s.Succeeds("registry accept", "changed to the gateway", "nothing was accepted")
}
