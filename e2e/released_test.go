package e2e

import (
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// released returns the names of one kind that users rely on, one per line. Each release has a folder, named
// after its commit, which never changes. The module compat does the same for Go's names.
func released(t *testing.T, kind string) (lines []string) {
	t.Helper()
	files, err := filepath.Glob("testdata/released/*/" + kind + ".txt")
	if len(files) == 0 {
		t.Fatalf("no release has a list of %s: %v", kind, err)
	}
	for _, file := range files {
		for _, line := range completeLines(contents(t, file)) {
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func TestReleased_Settings(t *testing.T) {
	t.Parallel()
	all := settings{"GATEWAY_NEVER_RELEASED": "?"}
	for _, name := range released(t, "settings") {
		all[name] = "?"
	}
	r := call(t, all, "", "check")
	r.wantError(t, "GATEWAY_NEVER_RELEASED: unknown setting")
	if strings.Count(r.stderr, "unknown setting") != 1 {
		t.Errorf("a released setting is unknown: %s", r.stderr)
	}
}

func TestReleased_CommandsAndFlags(t *testing.T) {
	t.Parallel()
	for _, line := range released(t, "commands") {
		parts := strings.Split(line, " -")
		name, flags := parts[0], parts[1:]
		r := call(t, nil, "", append(strings.Fields(name), "-h")...)
		help := r.stdout + r.stderr
		if r.code != 0 || !strings.Contains(help, "gateway "+name) {
			t.Errorf("gateway %s -h: exit code %d: %s", name, r.code, help)
		}
		for _, flag := range flags {
			if !regexp.MustCompile(`(?m)^\s+--?` + flag + `\s`).MatchString(help) {
				t.Errorf("gateway %s has lost the flag -%s: %s", name, flag, help)
			}
		}
	}
}

func TestReleased_Routes(t *testing.T) {
	t.Parallel()
	f, given := newEmptyFleet(t, boltURL(t), boltURL(t))
	g, project, owner := start(t, given), uuid.New(), uuid.New()
	f.gateways = [2]*gateway{g, g}
	customer := f.signUp("acme")
	c := g.client(t, project)
	c.do(acquire("nightly", owner, 600).with(jobHeader, "start; overdue=3600")).want(http.StatusCreated, "")

	fill := strings.NewReplacer("{project}", project.String(), "{request}", c.read("key").header.Get(requestIDHeader),
		"{customer}", customer.Project.String(), "{key}", customer.KeyID)
	callers := map[string]*client{"public": c, "manager": f.managerAt(g), "admin": (&gateway{public: g.admin, traffic: g.traffic}).clientWith(t, "")}

	// The removal comes last, because the routes of other releases need the customer.
	const removal = "manager DELETE /registry/projects/{customer} 200"
	others := slices.DeleteFunc(released(t, "routes"), func(line string) bool { return line == removal })
	for _, line := range append(others, removal) {
		parts := strings.Fields(line) // caller, method, path, status, and perhaps a body
		r := request{method: parts[1], path: fill.Replace(parts[2]), header: tokenHeader(owner)}
		switch {
		case len(parts) > 4:
			r.body = parts[4]
		case parts[0] != "manager" && (r.method == http.MethodPost || r.method == http.MethodPatch):
			r.body = ttlBody(600)
		}
		if got := callers[parts[0]].do(r); strconv.Itoa(got.status) != parts[3] {
			t.Errorf("%s: got %d", line, got.status)
		}
	}
}

func TestReleased_Metrics(t *testing.T) {
	t.Parallel()
	g := start(t, allFeatures(t))
	sendUsualRequests(t, g)
	makeJobOverdue(t, g)
	makeJobFail(t, g)
	nearlyReachQuota(t, g)
	useUpMonth(t, g)
	g.client(t, uuid.New()).do(get("/estimated"))
	downloadStream(t, g)
	_, metrics := g.adminGet("/metrics")
	onPostgres := start(t, settings{"GATEWAY_STORE": pgtest.Start(t).URL()})
	sendUsualRequests(t, onPostgres)
	_, postgresMetrics := onPostgres.adminGet("/metrics")
	_, tlsMetrics := startTLS(t, uuid.New(), certtest.Valid(t)).adminGet("/metrics")
	metrics += postgresMetrics + tlsMetrics

	for _, line := range released(t, "metrics") {
		parts := strings.Fields(line)
		name, kind, labels := parts[0], parts[1], parts[2:]
		if !strings.Contains(metrics, "# TYPE "+name+" "+kind+"\n") {
			t.Errorf("the %s %s is missing", kind, name)
		}
		for _, label := range labels {
			if !regexp.MustCompile(`(?m)^` + name + `(_count)?\{(.*,)?` + label + `=`).MatchString(metrics) {
				t.Errorf("%s has lost the label %s", name, label)
			}
		}
	}
}

func TestReleased_Python(t *testing.T) {
	t.Parallel()
	programs, err := filepath.Glob("testdata/released/*/python.txt")
	if len(programs) == 0 {
		t.Fatalf("no release has a program in Python: %v", err)
	}

	g := start(t, nil)
	for _, program := range programs {
		c := g.client(t, uuid.New())
		c.acquire("taken", uuid.New(), 600).granted(http.StatusCreated)
		c.python(t, contents(t, program)).wantOutput("done\n")
	}
}
