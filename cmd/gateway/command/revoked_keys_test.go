package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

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
			s.WithStdin(key).Succeeds("policy explain --credential - "+clitest.WritePolicy(t, "{}"), "not accepted: this key was revoked")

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
	s.WithStdin(s.Word(create)).Succeeds("policy explain --credential - "+clitest.WritePolicy(t, "{}"), "can't see the store")
}

// Otherwise a newer release's command would migrate the gateways' tables, and another role's would own them.
func TestRevokedKeys_CommandsCreateNoTables(t *testing.T) {
	database := pgtest.Start(t).NewDatabase(t).URL()
	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{
		"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": database, "GATEWAY_STORE_TIMEOUT": "30s",
	}}
	key := s.Word("key create --id new --project " + cli.ExampleProject)
	s.WithStdin(key).Succeeds("key inspect", `"valid": true`)

	conn, err := pgx.Connect(t.Context(), database)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context()) //nolint:errcheck // only read

	var schemas []string
	err = conn.QueryRow(t.Context(), `SELECT ARRAY(SELECT nspname::text FROM pg_namespace WHERE nspname LIKE 'gateway%')`).Scan(&schemas)
	if err != nil || len(schemas) > 0 {
		t.Errorf("key create and key inspect on an empty database: got the schemas %q and the error %v, want neither", schemas, err)
	}
}
