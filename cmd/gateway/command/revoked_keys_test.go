package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestRevokedKeys_CommandsReadTheStoreAndNeverRevoke(t *testing.T) {
	for name, store := range map[string]string{
		"local": "bolt://" + filepath.Join(t.TempDir(), "locks.db"), "redis": redistest.Start(t).URL(), "postgres": pgtest.Start(t).URL(),
	} {
		t.Run(name, func(t *testing.T) {
			s := clitest.Terminal{T: t, App: app, Environ: map[string]string{
				"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "30s",
			}}
			create := "key create --id leaked --project " + cli.ExampleProject
			key := s.Word(create)
			file := clitest.WritePolicy(t, "projects: {"+cli.ExampleProject+": {revoked_keys: [leaked]}}")
			revoking := s.With("GATEWAY_POLICY_FILE", file)

			revoking.Succeeds("check")
			revoking.Succeeds("policy check " + file)
			if out := s.WithStdin(key).Succeeds("key inspect", `"valid": true`); strings.Contains(out, "store_unseen") {
				t.Errorf("inspecting a valid key with a readable store: got %s, want no caveat", out)
			}

			clitest.StartGateway(t, revoking.Environ).ShutDown()
			s.WithStdin(key).Fails("key inspect", "was revoked")
			s.Succeeds(create, "this id is revoked")

			s.With("GATEWAY_STORE", "").WithStdin(key).Succeeds("key inspect", `"store_unseen": true`, "set GATEWAY_STORE")
		})
	}
}

func TestRevokedKeys_CommandsSayIfTheStoreIsDown(t *testing.T) {
	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{
		"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": "redis://" + redistest.FreeAddr(t),
	}}
	create := "key create --id new --project " + cli.ExampleProject
	s.Succeeds(create, "--id: can't see the store")
	s.WithStdin(s.Word(create)).Succeeds("key inspect", `"store_unseen": true`, "can't see the store")
}
