package servecmd_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestServe_NeedsAStore(t *testing.T) {
	t.Chdir(t.TempDir())
	// Without the requirement, the occupied port makes serve fail for another reason instead of running forever.
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_ADDR": clitest.StartGateway(t, nil).PublicListener.Addr().String()})

	for _, command := range []string{"serve", "check", "check --offline"} {
		for _, unset := range []string{"", `""`, " # none"} {
			s.With("GATEWAY_STORE", unset).Fails(command, "GATEWAY_STORE: not set", "GATEWAY_STORE=bolt://gateway-data/locks.db")
		}
	}
	s.With("GATEWAY_STORE", "").With("GATEWAY_LOG_LEVEL", "loud").Fails("serve", "GATEWAY_STORE: not set", "GATEWAY_LOG_LEVEL")

	if created, err := os.ReadDir("."); len(created) > 0 || err != nil {
		t.Errorf("after the refusals, the working directory has %v (error: %v), want nothing", created, err)
	}
}

func TestServe_LogsTheLocalStoresFile(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	log := testkit.CaptureLog(t)

	clitest.StartGateway(t, map[string]string{"GATEWAY_STORE": "bolt://gateway-data/locks.db"})
	clitest.WantTexts(t, log.String(), "store=bolt://gateway-data/locks.db", filepath.Join(dir, "gateway-data", "locks.db"))
}
