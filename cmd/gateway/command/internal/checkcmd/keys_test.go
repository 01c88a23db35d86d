package checkcmd

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestCheck_NotesThatKeysCanOverspendOnPostgres(t *testing.T) {
	const note = "key can exceed its daily and monthly credit quotas"
	database := pgtest.Start(t).URL()
	_, s := clitest.StartRegistry(t, app, map[string]string{
		"GATEWAY_STORE": database, "GATEWAY_REGISTRY": database, "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "routes: {/: {auth: required, cost: 1}}"),
	})
	s.Word("project add acme")

	s.Word("key issue acme --limit requests_per_day=5")
	if got := s.Succeeds("check"); strings.Contains(got, note) {
		t.Errorf("check with a key's request quota, which is exact: got %s, want no note", got)
	}
	s.Word("key issue acme --limit credits_per_day=5")
	s.Succeeds("check", note)
}
