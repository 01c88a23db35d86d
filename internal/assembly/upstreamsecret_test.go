package assembly_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestSendSecret_RequiresUpstreamSecret(t *testing.T) {
	t.Parallel()
	const sends = "routes: {/a: {send_secret: true}}"
	const want = "line 1: route /a has send_secret, but GATEWAY_UPSTREAM_SECRET isn't set"

	path := writePolicy(t, sends)
	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret, "GATEWAY_POLICY_FILE": path})
	must(t, err) // commands that only read the policy need no secret
	if _, err := gateway.New(gateway.Config{Store: newStore(t), Settings: &settings}); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("starting without the secret gave %v, want %s", err, want)
	}

	log := &testkit.Log{}
	must(t, os.WriteFile(path, []byte("{}"), 0o600))
	g := open(t, gateway.Config{Store: newStore(t), Settings: &settings, Logger: log.Logger()})
	must(t, os.WriteFile(path, []byte(sends), 0o600))
	g.Reload()
	if log.Count("policy rejected") != 1 || log.Count(want) != 1 {
		t.Errorf("a reload without the secret logged this, want a rejection with %s:\n%s", want, log)
	}
}
