package auditcmd

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/records/fleet"
)

const slowRequest = "bdd21d72-1277-4343-be32-284ad670928f"

// trafficFixture is an admin listener and a log file that hold the same few events.
type trafficFixture struct {
	search auditlog.Search
	fleet  []fleet.Gateway
	admin  string
	file   string
}

func newTrafficFixture(t *testing.T) *trafficFixture {
	t.Helper()
	names, err := policy.Parse("policy.yaml", []byte("projects: {"+historytest.Project+": {name: billing}}"))
	if err != nil {
		t.Fatal(err)
	}
	s := &trafficFixture{
		search: auditlog.Search{Archive: auditlog.InMemory(), Policy: names, Forwarded: configs.AuditAll},
		file:   filepath.Join(t.TempDir(), "audit.jsonl"),
	}

	log := []byte("starting\n")
	at := time.Now().Add(-time.Minute)
	for _, e := range []audit.Event{
		{RequestID: uuid.NewString(), Path: "/orders/7", Status: 200, DurationMS: 10, UpstreamMS: 9},
		{RequestID: uuid.NewString(), Path: "/orders/8", Status: 500, DurationMS: 10, UpstreamMS: 9},
		{RequestID: slowRequest, Path: "/search", Status: 200, DurationMS: 1700, UpstreamMS: 1600, QueueMS: 95, UserAgent: "=cmd\x1b[2J\u202e"},
		{Summary: "5 more requests with status 429", Requests: 5, Status: 429},
	} {
		e.Time, e.Operation, e.ProjectID = at, audit.Forward, historytest.Project
		if e.Summary == "" {
			e.Method, e.CredentialKind, e.Upstream = "GET", "service_role", "api:3000"
		}
		entry := audit.NewEntry(e)
		s.search.Archive.Add(entry)
		log = append(log, entry.Line...)
	}
	if err := os.WriteFile(s.file, log, 0o600); err != nil {
		t.Fatal(err)
	}

	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.admin = server.URL
	return s
}

func (s *trafficFixture) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/policy/names":
		adminapi.Respond(w, http.StatusOK, adminclient.ProjectNames{historytest.Project: "billing"})
	case "/gateways":
		adminapi.Respond(w, http.StatusOK, s.fleet)
	default:
		s.search.ServeHTTP(w, r)
	}
}

// check runs a command, with FILE replaced by the fixture's log file and ADMIN by its --admin flag. The output must contain
// each text. Runs of whitespace count as one space.
func (s *trafficFixture) check(t *testing.T, command string, succeeds bool, texts ...string) (stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	args := strings.Fields(strings.NewReplacer("FILE", s.file, "ADMIN", "--admin "+s.admin).Replace(command))
	err := app.Run(t.Context(), cli.Env{Stdin: strings.NewReader("nothing\n"), Stdout: &out, Stderr: &errOut}, args)

	if (err == nil) != succeeds {
		t.Errorf("gateway %s: got the error %v, want success = %t. The output is:\n%s%s", command, err, succeeds, &errOut, &out)
	}
	got := strings.Join(strings.Fields(fmt.Sprint(&errOut, &out, err)), " ")
	for _, text := range texts {
		if !strings.Contains(got, text) {
			t.Errorf("gateway %s: want %q, but got the error %v and\n%s%s", command, text, err, &errOut, &out)
		}
	}
	return errOut.String()
}

func TestTrafficCommand_PrintsTheSameFromHistoryAndFiles(t *testing.T) {
	s := newTrafficFixture(t)
	for flags, texts := range map[string][]string{
		"": {
			"8 requests from", "ENDPOINT REQUESTS 4XX FAILED P50 P95 OVERHEAD P95 QUEUE P95 TIME SHARE PEAK/MIN LAST SEEN",
			"(no details) 5 5 0 - - - - - 5", "GET /orders/{id} 2 0 1 (50%)", "(total) 8 5 1 (12%)",
		},
		"--sort p95 --limit 1":           {"LAST SEEN GET /search 1 0 0 1.7 s", "(2 more rows) 7"},
		"--by project --project Billing": {"billing 8 5"},
		"--by status":                    {"STATUS REQUESTS P50"},
		"--by agent":                     {"=cmd?[2J? 1"},
		"--by agent --csv":               {"name,project_id,requests,status_4xx,", "'=cmd?[2J?,,1,0,0,0,0,1700,", "(no details),,5,5,0,0,0,,,,,,,5,"},
		"--by agent --json":              {`{"name":"=cmd\u001b[2J\u202e","project_id":null,"requests":1,`, `"slowest_request_id":"` + slowRequest},
		"--slower-than 1s":               {"filtered fields: 5 requests", "1 request from"},
		"--plan gold":                    {"No forwarded requests found.", "--plan must match exactly"},
		"--plan gold --try-limit requests_per_minute=1": {"No requests found", "--plan must match exactly"},
		"--try-limit requests_per_minute=1":             {"5 requests that got 429", "MINUTES OVER billing 3 3 2 1", "would have refused 2 of 3 requests"},
		"--try-limit requests_per_minute=3":             {"would have refused 0 of 3 requests", "hit 0 of 1 project. The highest peak was 3 a minute."},
	} {
		s.check(t, "traffic ADMIN "+flags, true, texts...)
		s.check(t, "traffic FILE ADMIN "+flags, true, append(texts, "Skipped lines that aren't audit events: 1")...)
	}
}

func TestTrafficCommand_SaysWhatIsNotRecorded(t *testing.T) {
	s := newTrafficFixture(t)
	s.check(t, "traffic ADMIN", true, "only in this gateway's memory, so it's missing")

	s.search.Forwarded = configs.AuditErrors
	s.check(t, "traffic ADMIN --status 5xx", true, "set GATEWAY_AUDIT_FORWARDED=all", "ENDPOINT REQUESTS 4XX FAILED LAST SEEN")
	s.check(t, "traffic ADMIN --try-limit requests_per_minute=1", false, "set GATEWAY_AUDIT_FORWARDED=all")
}

func TestTrafficCommand_TryLimitWarnsIfRangeIsUnderTwoWindows(t *testing.T) {
	s := newTrafficFixture(t)
	for range 3 {
		s.search.Archive.Add(audit.NewEntry(audit.Event{
			RequestID: uuid.NewString(), Time: time.Now().Add(-2 * time.Hour).Truncate(time.Hour), Operation: audit.Forward,
			ProjectID: historytest.Project, CredentialKind: "service_role", KeyID: "early", Status: 200,
		}))
	}

	const trial, warning = " --try-limit requests_per_hour=1", "shorter than two windows of requests_per_hour"
	if stderr := s.check(t, "traffic ADMIN --key early"+trial, true, "would have refused 2 of 3"); strings.Contains(stderr, warning) {
		t.Errorf("--try-limit with the default time range: got %q, want no warning about the range", stderr)
	}
	s.check(t, "traffic ADMIN --since 119m"+trial, true, warning)
	s.check(t, "traffic FILE"+trial, true, warning)
}

func TestTrafficCommand_ReportsInvalidArgumentsInOneLine(t *testing.T) {
	s := newTrafficFixture(t)
	for flags, text := range map[string]string{
		"--by customer":                   "--by must be one of endpoint, route, project",
		"--sort slow":                     "--sort must be one of requests, time",
		"--status 6":                      "like 429",
		"--try-limit requests_per_day=5":  "see gateway usage",
		"--try-limit requests_per_minute": "like requests_per_minute=300",
		"--try-limit burst=1 --by key":    "with one of the fields requests_per_minute,",
		"--try-limit credits_per_hour=5":  "can't be tested",
		"--by minute --sort p95":          "omit --limit and --sort",
		"--csv --limit 5":                 "print all rows",
		"FILE --project billing":          "needs a UUID",
		"FILE --file FILE":                "is listed twice",
		"upstream":                        "use --by upstream",
		"FILE FILE.1":                     "no such file",
		"-":                               "has no audit events",
		"ADMIN --project shop":            `no project named "shop"`,
	} {
		if stderr := s.check(t, "traffic "+flags, false, text); strings.Count(stderr, "\n") > 2 {
			t.Errorf("gateway traffic %s: want one line and the pointer to -h, but got\n%s", flags, stderr)
		}
	}
}

func TestAuditCommand_ReadsFilesAndBreaksDownRequestDuration(t *testing.T) {
	s := newTrafficFixture(t)
	const times = "took 1.7 s: overhead 5.0 ms, queue 95 ms, API 1.6 s at instance api:3000."
	withoutDashes := strings.ReplaceAll(slowRequest, "-", "")

	for _, source := range []string{"ADMIN", "--file FILE"} {
		s.check(t, "audit "+source+" "+slowRequest, true, "ARRIVED (UTC)", "GET /search - 1.7 s 200 OK", times)
		s.check(t, "audit "+source+" "+withoutDashes, true, times)
		s.check(t, "audit "+source+" "+uuid.NewString(), true, "No events found")
		s.check(t, "audit "+source+" --path /orders --limit 1", true, "This is the latest event.")
		s.check(t, "audit "+source+" --slower-than 1s --all --json", true, slowRequest)
	}
}
