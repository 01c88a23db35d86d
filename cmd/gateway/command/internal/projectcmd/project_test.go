package projectcmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestProject_Lifecycle(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	id := s.Word("project add acme plan=free max_leases=7", "max_leases=7 name=acme plan=free")
	customer := s.With("LOCKS_KEY", s.Word("key issue ACME --permissions locks.manage"))

	s.Succeeds("project show acme", "plan free", "max_leases 7 project", "requests_per_day 5 plan free", "requests_per_month unlimited built in")
	s.Succeeds("project set "+id+" plan=2027 max_leases= when_store_unavailable=refuse", ": name=acme plan=2027 when_store_unavailable=refuse")
	s.Fails("project set acme requests_per_day=0600", "requests_per_day", "400")
	s.Succeeds("project set acme billing_day=08", "billing_day=8 ")
	s.Succeeds("project set acme billing_day=")
	s.Fails("project set acme plna=pro", "plna", "400")

	for _, step := range []struct{ command, state string }{{"suspend acme", "fully"}, {"suspend acme --partly", "partly"}} {
		if out := s.Succeeds("project " + step.command); out != "" {
			t.Errorf("gateway project %s prints %q, want nothing on stdout", step.command, out)
		}
		s.Succeeds("project list", id+" acme 2027 "+step.state+" when_store_unavailable=refuse")
		customer.Fails("locks", "403")
	}
	s.Succeeds("project resume acme")
	customer.Succeeds("locks")

	s.Succeeds("project remove acme", id)
	s.Succeeds("project remove " + id)
	customer.Fails("locks")
	s.Succeeds("project list", "No projects")
	s.Succeeds("project changes "+id, "support-1 "+id+" - max_leases=7 name=acme plan=free", "removed=true", "revoked=true")
}

func TestProjectRestore_IsTheOnlyWayBack(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	id := s.Word("project add acme plan=free")
	signed := s.With("LOCKS_KEY", s.Word("key create --project "+id))
	issued := s.With("LOCKS_KEY", s.Word("key issue acme --permissions locks.manage"))
	s.Succeeds("project suspend acme")
	s.Succeeds("project remove acme")

	s.Fails("project add acme plan=free --id "+id, "409", "gateway project restore")
	signed.Fails("locks", "403")
	s.Fails("project restore acme", "a removed project must be specified by UUID")
	s.Fails("project restore "+uuid.NewString(), "404", "nothing to restore")
	s.Fails("project restore "+id+" plan=free --no-plan", "either a plan or --no-plan")

	for range 2 {
		s.Succeeds("project restore "+id+" name=acme plan=free", "Restored project "+id+": name=acme plan=free")
	}
	s.Fails("project restore "+id+" name=other plan=free", "409")
	signed.Succeeds("locks")
	issued.Fails("locks", "401")

	s.Succeeds("project set acme max_leases=7")
	if out := s.Succeeds("project changes acme", "name=acme plan=free restored=true"); strings.Count(out, "restored") != 1 {
		t.Errorf("gateway project changes: want one restoration, got\n%s", out)
	}
}

func TestProjectShow_ListsRouteLimitsAndTheirSource(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, `
routes: {/a: {auth: required}, /b: {auth: required}, /c: {auth: required}}
default: {requests_per_minute: 600, routes: {/a: {requests_per_minute: 60}, /b: {requests_per_minute: 70}}}
plans: {free: {routes: {/a: {requests_per_minute: 5}}}}`)})
	s.Word("project add acme plan=free")

	out := s.Succeeds("project show acme", "requests_per_minute 600 default", "requests_per_minute at /a 5 plan free", "requests_per_minute at /b 70 default")
	if strings.Contains(out, "at /c") {
		t.Errorf("gateway project show lists a route without a limit:\n%s", out)
	}
}

func TestProject_NamesKeepUnicodeSpacesAndJoiners(t *testing.T) {
	const name = "株式会社\u3000山田\u200d商店"
	_, s := clitest.StartRegistry(t, app, nil)
	id := strings.TrimSpace(s.Run("project", "add", name).Stdout)

	if got := s.Run("project", "show", "株式会社 山田商店"); got.Err != nil || !strings.Contains(got.Stdout, id) || !strings.Contains(got.Stdout, name) {
		t.Errorf("gateway project show with a plain space: want project %q with its name unchanged, got\n%s", id, got)
	}
}

func TestProjectResume_WarnsIfTheFileStillSuspendsTheProject(t *testing.T) {
	g, s := clitest.StartRegistry(t, app, nil)
	got := s.Run("project", "add", "acme", "requests_per_day=5", "--id", cli.ExampleProject)
	if got.Err != nil || strings.Contains(got.Stderr, "warning") {
		t.Fatalf("gateway project add: want no error or warning, got\n%s", got)
	}

	if err := os.WriteFile(s.Environ["GATEWAY_POLICY_FILE"], []byte("projects: {"+cli.ExampleProject+": {suspended: fully}}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	g.Reload()
	testkit.Eventually(t, "gateway project resume warns", func() bool {
		return strings.Contains(s.Run("project", "resume", "acme").Stderr, "warning: The project is suspended in the policy file")
	})
}

func TestProjectAdd_WarnsAboutAProjectWithoutAPlan(t *testing.T) {
	g, s := clitest.StartRegistry(t, app, nil)
	s.Succeeds("project add acme", "warning: The project has no plan, so nothing limits its requests")

	g.ShutDown() // gateway check can't read the registry's file while the gateway runs
	s.Fails("check --strict", "some projects have no plan")
}

func TestProjectSet_WarnsAboutABurstWithoutARate(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	s.Succeeds("project add acme")
	for _, step := range []struct {
		field string
		warns bool
	}{{"burst=30", true}, {"requests_per_minute=1800", false}} {
		got := s.Run("project", "set", "acme", step.field)
		if got.Err != nil || strings.Contains(got.Stderr, "burst has no effect") != step.warns {
			t.Errorf("gateway project set acme %s: want a warning: %v, got\n%s", step.field, step.warns, got)
		}
	}
}

func TestProject_NeedsAManagersKey(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	worker := s.With("LOCKS_KEY", s.Word("key create --project "+devdata.Project.String()))
	for _, line := range []string{"project list", "project show acme", "key revoke acme key_1"} {
		worker.FailsWithout("policy file", line, "403", "a manager's key")
	}

	s.Fails("key issue "+devdata.Project.String(), "409")
}

func TestProjectAdd_FailsIfProjectAlreadyExists(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	id := s.Word("project add acme plan=free")

	for _, line := range []string{"project add acme plan=free", "project add ACME", "project add acme plan=free --id " + uuid.NewString()} {
		if out := s.Fails(line, "already exists", "--id "+id); out != "" {
			t.Errorf("gateway %s prints %q, want nothing on stdout", line, out)
		}
	}
	s.Fails("project add acme plan=pro --id "+id, "409")
}

func TestProjectAdd_AddsOneProjectWhenResponsesAreLost(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	target, _ := url.Parse(s.Environ["LOCKS_URL"])
	var toLose atomic.Int32
	lossy := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut && toLose.Add(-1) >= 0 {
			httputil.NewSingleHostReverseProxy(target).ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}).With("LOCKS_KEY", s.Environ["LOCKS_KEY"])

	toLose.Store(1)
	s.Succeeds("project show "+lossy.Word("project add acme plan=free"), "name acme")

	toLose.Store(2)
	lost := lossy.Run("project", "add", "globex", "plan=free")
	_, id, found := strings.Cut(lost.String(), "rerun the command with --id ")
	if !found || lost.Stdout != "" {
		t.Fatalf("after two lost responses, want an error with the --id for a retry, got\n%s", lost)
	}
	if again := lossy.Word("project add globex plan=free --id " + id[:36]); again != id[:36] {
		t.Errorf("the retry printed %s, want %s", again, id[:36])
	}

	if changes := s.Succeeds("project changes --json"); strings.Count(changes, "\n") != 2 {
		t.Errorf("the registry has these changes, want one for each of the two projects:\n%s", changes)
	}
}

func TestProjectShow_PrintsJSONWithTheKeys(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	id := s.Word("project add acme plan=pro")
	key := s.Word("key issue acme --role anon", "an anon key", "no permissions", "never expires")

	var got struct {
		ID     string `json:"project_id"`
		Limits map[string]any
		Keys   []map[string]any
	}
	out := s.Succeeds("project show --json acme")
	err := json.Unmarshal([]byte(out), &got)
	if err != nil || got.ID != id || got.Limits["requests_per_day"] != 500.0 || len(got.Keys) != 1 || got.Keys[0]["key_id"] != clitest.IDOf(key) {
		t.Errorf("gateway project show --json prints %s (%v), want the project with the pro plan's limits and one key", out, err)
	}
}

func TestProject_MentionsRegistrySettingIfARouteRefusesTheCall(t *testing.T) {
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "routes: {/: {auth: deny}}")})
	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"LOCKS_URL": "http://" + g.PublicListener.Addr().String(), "LOCKS_KEY": g.Key}}
	s.Fails("project add acme", "403", "GATEWAY_REGISTRY")
}
