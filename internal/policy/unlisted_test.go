package policy

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

const denyUnlisted = "unlisted_projects: deny\n"

func TestProject_SuspendedOrDenied(t *testing.T) {
	pasted, err := auth.Mint(make([]byte, 32), auth.Grant{Kind: auth.ServiceRole, Project: billing, KeyID: "a"})
	if err != nil {
		t.Fatal(err)
	}

	type state struct{ listed, suspended, denied bool }
	for text, want := range map[string]state{
		"{}":                           {},
		"unlisted_projects: allow":     {},
		denyUnlisted:                   {denied: true},
		denyUnlisted + inProject("{}"): {listed: true},
		inProject("suspended: false"):  {listed: true},
		inProject("suspended: true"):   {listed: true, suspended: true, denied: true},
		inProject("suspended: partly"): {listed: true, suspended: true},
		inProject("suspended: fully"):  {listed: true, suspended: true, denied: true},

		denyUnlisted + "projects: {" + other.String() + ": {revoked_keys: [" + pasted + "]}}": {denied: true},
	} {
		policy := parse(t, text)
		got := policy.Project(billing)
		if (state{got.Listed(), got.Suspended, got.Denied}) != want || got.Blocked() != (want.suspended || want.denied) {
			t.Errorf("policy %q: got project %+v, want %+v", text, got, want)
		}
		if policy.Project(uuid.Nil).Blocked() {
			t.Errorf("%s blocks requests without a project", text)
		}
	}

	wantErrors(t, map[string]string{
		"unlisted_projects: false":    "1: must be allow or deny",
		"unlisted_projects:":          "1: must be allow or deny",
		inProject("suspended: Fully"): "3: must be fully, partly or false",
	})
}

func TestUnlisted_WarnsAboutProjectsNamedElsewhere(t *testing.T) {
	route := "routes:\n  /a: {auth: {roles: [anon], projects: [" + billing.String() + "]}}\n"
	wantWarnings(t, map[string]string{
		route + denyUnlisted:                                        "2: gets 403, because unlisted_projects is deny",
		inRule("audience: a") + denyUnlisted:                        "4: gets 403",
		inIssuer("{audience: a, project: PROJECT}") + denyUnlisted:  "2: gets 403",
		inIssuer("{audience: a, project_claim: id}") + denyUnlisted: "",
		route: "",
		route + denyUnlisted + inProject("suspended: fully"): "",
	})
}

func TestFile_WarnsIfReloadUnblocksProject(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{inProject("{name: shop, revoked_keys: [a]}"), "{}", ""},
		{inProject("{name: shop, suspended: fully}"), "{}", "(shop) was suspended"},
		{denyUnlisted, "{}", "no longer deny"},
		{inProject("suspended: fully"), denyUnlisted, ""},
		{inProject("suspended: fully"), inProject("{}"), ""},
		{inProject("name: shop"), "{}", ""},
	} {
		var log strings.Builder
		path := filepath.Join(t.TempDir(), "policy.yaml")
		write(t, path, test.before)
		f, err := Open(path, slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})), acceptAll)
		if err != nil {
			t.Fatal(err)
		}

		write(t, path, test.after)
		f.Reload()
		_ = f.Close() // never fails
		if got := log.String(); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("reload %s: got log %q, want %q", fmt.Sprint(test), got, test.want)
		}
	}
}

// imported is a Registry in which one project is fully suspended.
type imported uuid.UUID

func (i imported) IDs() []uuid.UUID { return []uuid.UUID{uuid.UUID(i)} }
func (imported) Sets(string) bool   { return false }

func (i imported) Registration(id uuid.UUID) *Registration {
	if id != uuid.UUID(i) {
		return nil
	}
	return &Registration{Suspension: "fully"}
}

func TestUnlisted_RegisteredProjectsDoNotCountAsWarnings(t *testing.T) {
	text := denyUnlisted + "routes:\n"
	for i := range maxMessages + 2 {
		text += fmt.Sprintf("  /a%d: {auth: {roles: [anon], projects: [%s]}}\n", i, billing)
	}

	if got := parse(t, text).Warnings(); len(got) != maxMessages+1 || !strings.HasSuffix(got[maxMessages], "and 2 more warnings") {
		t.Errorf("without a registry: got warnings %q, want %d and a count of the rest", got, maxMessages)
	}
	if got := parse(t, text).WithRegistry(imported(billing)).Warnings(); len(got) > 0 {
		t.Errorf("with every project registered: got warnings %q, want none", got)
	}

	text += fmt.Sprintf("  /b: {auth: {roles: [anon], projects: [%s]}}\n", other)
	if got := parse(t, text).WithRegistry(imported(billing)).Warnings(); len(got) != 1 || !strings.Contains(got[0], other.String()) {
		t.Errorf("with the last project unlisted: got warnings %q, want one that names it", got)
	}
}

// A gateway loads its first policy before it opens the registry.
func TestFile_FirstWarningAllowsForRegisteredProjects(t *testing.T) {
	var log strings.Builder
	path := filepath.Join(t.TempDir(), "policy.yaml")
	write(t, path, denyUnlisted+"routes: {/a: {auth: {roles: [anon], projects: ["+billing.String()+"]}}}")
	f, err := Open(path, slog.New(slog.NewTextHandler(&log, nil)), acceptAll)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // never fails

	if want := "unless it's in the registry, project " + billing.String() + " gets 403"; !strings.Contains(log.String(), want) {
		t.Errorf("opening a policy whose route names an unlisted project: got log %q, want %q", log.String(), want)
	}
}

func TestFile_DoesNotWarnIfProjectMovesToRegistry(t *testing.T) {
	var log strings.Builder
	path := filepath.Join(t.TempDir(), "policy.yaml")
	write(t, path, inProject("suspended: fully"))
	f, err := Open(path, slog.New(slog.NewTextHandler(&log, nil)), acceptAll)
	if err != nil {
		t.Fatal(err)
	}

	f.WarnWith(imported(billing))
	write(t, path, "{}")
	f.Reload()
	if err := f.Close(); err != nil || f.Current().Projects() > 0 || strings.Contains(log.String(), "WARN") {
		t.Errorf("taking an imported project out of the file gave %v and this log, want a reload without a warning:\n%s", err, &log)
	}
}
