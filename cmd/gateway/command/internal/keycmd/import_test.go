package keycmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

func countChanges(s clitest.Terminal) int {
	return strings.Count(s.Succeeds("project changes --json"), "\n")
}

func TestKeyImport_MakesOnlyTheNeededChanges(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.Succeeds("project add initech plan=pro")
	const header = "project,key,plan,permissions,expires_at,revoked"
	first := s.WithKeyFile(header,
		"acme,$1,free,locks.manage,,f", "acme,$2,free,locks.manage,,f", "acme,$3,free,locks.manage,2100-01-01,f",
		"initech,$4,free,,,f", cli.ExampleProject+",$5,,,,f", "former,$6,,,,t", "acme,$1,free,locks.manage,,f")

	s.WithKeyFile("Keys", "", "$9", "project,key,expires_at", "acme,$1,31 Jan 2100").
		Succeeds("key import --dry-run -", "1 to adopt", "note: rows above the header are skipped (lines 1, 3) note:", "UTC (line 5)")
	first.Succeeds("key import --dry-run -", "projects: 2 to create keys: 5 to adopt, 0 to change, 0 to end, 1 to leave", "dry run")
	if n := countChanges(s); n != 1 {
		t.Errorf("after a dry run, the registry has %d changes, want only the first", n)
	}
	first.Succeeds("key import -", "complete", "keep their plan; use gateway project set to change it (line 5)", "skipped (line 7)", "UTC (line 4)")
	s.Succeeds("project show acme", uuid.NewSHA1(uuid.NameSpaceURL, []byte("acme")).String(), "plan free", clitest.IDOf(clitest.OldKey+"1")+" - ****")
	s.With("LOCKS_KEY", clitest.OldKey+"1").Succeeds("locks")

	s.Succeeds("project set acme name=renamed")
	before := countChanges(s)
	first.Succeeds("key import -", "projects: 0 to create keys: 0 to adopt, 0 to change, 0 to end, 6 to leave")
	s.WithKeyFile("project,key", "acme,$1").Succeeds("key import -", "0 to change", "keep working (keys: 4)",
		cli.ExampleProject+" "+clitest.IDOf(clitest.OldKey+"5"), clitest.IDOf(clitest.OldKey+"4")+" initech")

	s.WithKeyFile(header, "acme,$1,,,,t", "acme,$2,,,2001-01-01,f", "acme,$3,,orders,,f").
		Succeeds("key import -", "0 to adopt, 1 to change, 2 to end", "keep their expiry")
	if added := countChanges(s) - before; added != 3 {
		t.Errorf("the later imports made %d changes, want 3", added)
	}

	s.Succeeds("project remove initech", "issued and adopted keys")
	first.Succeeds("key import -", "projects: 0 to create keys: 0 to adopt, 1 to change", "stay that way (lines 2, 3)", "removed projects are skipped", "with its signed keys (line 5)")
	s.With("LOCKS_KEY", clitest.OldKey+"1").Fails("locks", "401")
	s.With("LOCKS_KEY", clitest.OldKey+"2").Fails("locks", "401")
}

func TestKeyImport_ReportsAllBadLinesAndChangesNothing(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key", "acme,$1", "globex,$2").Succeeds("key import -")
	s.Succeeds("project set globex name=old-globex")
	s.Succeeds("project add globex")
	before := countChanges(s)

	lines := []string{
		"project,key,plan", "new,$3,free", "new,short,free", "new,$1,free", "other,$3,free", "new,$4,pro", "New,$5,free", "ACME,$6,", "globex,$7,",
	}
	for i := range 101 {
		lines = append(lines, fmt.Sprintf("many,$many%d,", i))
	}
	s.WithKeyFile(lines...).Fails("key import -", "nothing was changed", "bad lines: 8",
		"line 3: the key is shorter", "already adopted this key", "line 5: line 2 has the same key", "line 6: line 2 gives this project a different plan",
		"line 7: the project name on line 2 differs", "line 8: a registered project's name differs", "an earlier import used it",
		"line 110: starting at this row", "separate locks, quotas and bills")
	if added := countChanges(s) - before; added != 0 {
		t.Errorf("the refused import made %d changes, want 0", added)
	}
}

func TestKeyImport_AppliesRevocationsBeforeChangesThatFail(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key,permissions", "acme,$1,locks.manage").Succeeds("key import -")

	file := s.WithKeyFile("project,key,plan,revoked", "globex,$2,pro,f", "acme,$1,,t")
	refusing(t, file, "PUT /", http.StatusConflict, "conflict").Fails("key import -", "stopped after 1 of 3 changes", "line 2:", "409")
	s.With("LOCKS_KEY", clitest.OldKey+"1").Fails("locks", "401")
	file.Succeeds("key import -", "projects: 1 to create keys: 1 to adopt, 0 to change, 0 to end")
}

// refusing returns a terminal whose gateway refuses the requests that match a ServeMux pattern.
func refusing(t *testing.T, s clitest.Terminal, pattern string, status int, code string) clitest.Terminal {
	t.Helper()
	gateway, err := url.Parse(s.Environ["LOCKS_URL"])
	if err != nil {
		t.Fatal(err)
	}

	mux := http.NewServeMux()
	mux.Handle("/", httputil.NewSingleHostReverseProxy(gateway))
	mux.HandleFunc(pattern, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"error": "No.", "code": %q}`, code)
	})

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return s.With("LOCKS_URL", server.URL)
}

func TestKeyImport_ChecksNewProjectsBeforeAnyChange(t *testing.T) {
	inFile := uuid.NewString()
	policy := clitest.WritePolicy(t, "{unlisted_projects: allow, plans: {free: {requests_per_day: 5}}, projects: {"+inFile+": {name: initech}}}")
	_, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": policy})
	file := s.WithKeyFile("project,key,plan", "acme,$1,free", "globex,$2,", "hooli,$3,gold", "initech,$4,free", inFile+",$5,free")

	for _, command := range []string{"key import --dry-run -", "key import -"} {
		file.FailsWithout("gold", command, "nothing was changed", "bad lines: 4",
			"line 3: the project would have no daily or monthly quota", "line 4: the gateway's policy file doesn't have this row's plan",
			"line 5: Another project has this name", "line 6: The gateway's policy file refers to this project")
	}
	s.Succeeds("project changes", "No changes found")
}

func TestKeyImport_EmptyRoleDoesNotPromoteAnAnonKey(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	const header = "project,key,role,permissions"
	s.WithKeyFile(header, "acme,$1,anon,").Succeeds("key import -", "1 to adopt")

	s.WithKeyFile(header, "acme,$1,NULL,", "acme,$2,,locks.manage").Succeeds("key import -", "1 to adopt, 0 to change")
	s.With("LOCKS_KEY", clitest.OldKey+"2").Succeeds("locks") // a new key is a service-role key
}

func TestKeyImport_RefusesNullLikeNamesForNewProjects(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key", "null,$1", "None,$2", "<nil>,$3", "nullable,$4").Fails("key import -", "bad lines: 3", "line 2: the project looks like a null value")

	s.Succeeds("project add None")
	s.WithKeyFile("project,key,label", "None,$2,null").Succeeds("key import -", "0 to create keys: 1 to adopt")
}

func TestKeyImport_RefusesFormulaErrorsAsNamesForNewProjects(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key", "#REF!,$1", "#NAME?,$2", "#NV,$3", "#1042,$4").Fails("key import -", "bad lines: 3", "line 2: the project looks like a spreadsheet error")
	s.WithKeyFile("project,key", "#DIV/0!,$1", "#N/D,$2", "Err:502,$3", "#ACME,$4").Fails("key import -", "bad lines: 3")
}

func TestKeyImport_MatchesKeyWithIDPrefixAsTheGatewayDoes(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key", "acme,$1").Succeeds("key import -")
	s.WithKeyFile("project,key,label", "acme,7|$1,new").Succeeds("key import -", "0 to adopt, 1 to change")
	s.WithKeyFile("project,key,revoked", "acme,7|$1,t").Succeeds("key import -", "1 to end")
	s.WithKeyFile("project,key", "acme,7|$1").Succeeds("key import -", "0 to adopt", "stay that way")
}

func TestAdoptedKey_IsRecognizedByRevokeInspectAndExplain(t *testing.T) {
	g, s := clitest.StartRegistry(t, app, nil)
	s.WithKeyFile("project,key", "acme,$1").Succeeds("key import -")
	id := clitest.IDOf(clitest.OldKey + "1")
	s.Fails("key revoke acme "+clitest.OldKey+"1 --signed", "nothing was sent or changed", id)
	s.Fails("key revoke acme 7|"+clitest.OldKey+"1 --signed", "nothing was sent or changed", id)
	s.WithKeyFile("7|$1").Fails("key inspect", "wrong if this is an adopted key", id)

	key := s.WithKeyFile("$1")
	key.Fails("key inspect", "wrong if this is an adopted key", id) // the gateway has the registry's file open
	g.ShutDown()
	key.Succeeds("key inspect", `"valid": true`, id)
	s.WithKeyFile("Bearer 7|$1").Succeeds("key inspect", `"valid": true`, id)
	key.Succeeds("policy explain "+s.Environ["GATEWAY_POLICY_FILE"]+" --path /orders --credential -", "service-role key", "It is allowed")
	s.WithKeyFile("$2").Fails("key inspect", "isn't a recognized API key", "isn't one of the registry's adopted keys")
	for _, copied := range []string{"Token $1", "Authorization: Api-Key $1"} {
		s.WithKeyFile(copied).Fails("key inspect", "pass only the key")
	}

	if strings.Contains(g.Audit.String(), clitest.OldKey) {
		t.Errorf("the audit log contains the key:\n%s", g.Audit)
	}
	if got := s.Run("key", "inspect", clitest.OldKey); got.Err == nil || strings.Contains(got.String(), clitest.OldKey) {
		t.Errorf("gateway key inspect with the key as an argument: want an error without the key, got\n%s", got)
	}
}

func TestKeyImport_SaysHowToGiveAProjectAPlan(t *testing.T) {
	policy := clitest.WritePolicy(t, "plans: {free: {requests_per_day: 5}}")
	_, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": policy})
	file := s.WithKeyFile("project,key", "acme,$1")
	id := uuid.NewSHA1(uuid.NameSpaceURL, []byte("acme")).String()
	file.Fails("key import -", "line 2", "no daily or monthly quota", "plan column", "gateway project add NAME --no-plan --id "+id)

	s.Fails("project add acme plan= --id "+id, "no daily or monthly quota", "--no-plan") // as with plan=$UNSET
	s.Fails("project add acme plan=free --no-plan", "either")
	s.Succeeds("project add acme --no-plan --id " + id)
	file.Succeeds("key import -", "complete")
}
