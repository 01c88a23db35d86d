package upgrade

import (
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestReleased_SettingsAreStillRecognized(t *testing.T) {
	t.Parallel()
	all := harness.Settings{"GATEWAY_NEVER_RELEASED": "?"}
	for _, name := range fixture.ReleasedNames(t, "settings") {
		all[name] = "?"
	}
	r := harness.Call(t, all, "", "check")
	r.WantError(t, "GATEWAY_NEVER_RELEASED: unknown setting")
	if strings.Count(r.Stderr, "unknown setting") != 1 {
		t.Errorf("a released setting is unknown: %s", r.Stderr)
	}
}

func TestReleased_CommandsAndFlagsStillExist(t *testing.T) {
	t.Parallel()
	for _, line := range fixture.ReleasedNames(t, "commands") {
		parts := strings.Split(line, " -")
		name, flags := parts[0], parts[1:]
		r := harness.Call(t, nil, "", append(strings.Fields(name), "-h")...)
		help := r.Stdout + r.Stderr
		if r.Code != 0 || !strings.Contains(help, "gateway "+name) {
			t.Errorf("gateway %s -h: exit code %d: %s", name, r.Code, help)
		}
		for _, flag := range flags {
			if !regexp.MustCompile(`(?m)^\s+--?` + flag + `\s`).MatchString(help) {
				t.Errorf("gateway %s has lost the flag -%s: %s", name, flag, help)
			}
		}
	}
}

func TestReleased_RoutesReturnSameStatus(t *testing.T) {
	t.Parallel()
	f, given := fixture.NewEmptyFleet(t, harness.BoltURL(t), harness.BoltURL(t))
	g, project, owner := harness.Start(t, given), uuid.New(), uuid.New()
	f.Gateways = [2]*harness.Gateway{g, g}
	customer := f.SignUp("acme")
	c := g.Client(t, project)
	c.Do(harness.Acquire("nightly", owner, 600).With(fixture.JobHeader, "start; overdue=3600")).Want(http.StatusCreated, "")

	fill := strings.NewReplacer("{project}", project.String(), "{request}", c.Read("key").Header.Get(harness.RequestIDHeader),
		"{customer}", customer.Project.String(), "{key}", customer.KeyID)
	callers := map[string]*harness.Client{"public": c, "manager": f.ManagerAt(g), "admin": g.Via(g.AdminURL).ClientWith(t, "")}

	// Remove the customer last, because later lines still need it.
	const removal = "manager DELETE /registry/projects/{customer} 200"
	others := slices.DeleteFunc(fixture.ReleasedNames(t, "routes"), func(line string) bool { return line == removal })
	for _, line := range append(others, removal) {
		parts := strings.Fields(line) // caller, method, path, status, and an optional body
		r := harness.Request{Method: parts[1], Path: fill.Replace(parts[2]), Header: harness.TokenHeader(owner)}
		switch {
		case len(parts) > 4:
			r.Body = parts[4]
		case parts[0] != "manager" && (r.Method == http.MethodPost || r.Method == http.MethodPatch):
			r.Body = harness.TTLBody(600)
		}
		if got := callers[parts[0]].Do(r); strconv.Itoa(got.Status) != parts[3] {
			t.Errorf("released route %q: got status %d, want %s", line, got.Status, parts[3])
		}
	}
}
