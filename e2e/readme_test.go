package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// makeRun starts what make run does. The log may not exist yet, so grep needs -s. Otherwise its error message would end
// up in the output that the tests check.
const makeRun = `gateway dev > dev.log 2>&1 &
until grep -qs 'gateway run demo' dev.log; do kill -0 $!; sleep 0.1; done
`

// afterMakeRun starts it in a data folder from before the registry.
const afterMakeRun = `
mkdir -m 700 gateway-data
(umask 077; openssl rand -hex 26 > gateway-data/secret; echo 'export LOCKS_KEY=sk-of-an-earlier-start' > gateway-data/env)
` + makeRun

func TestReadme_LockAPI(t *testing.T) {
	t.Parallel()
	section := readmeSection(t, "The lock API")

	// The owner acquires again, and another worker is refused: those are the two responses that the section shows.
	const twoWorkers = `
echo RESPONSES
api -X POST $LOCKS_URL/locks/report/lease -d '{"ttl_seconds": 60}'
TOKEN=6f1d4b3f-8f0c-4f4f-8a1c-9d220b8a9f0e api -X POST $LOCKS_URL/locks/report/lease -d '{"ttl_seconds": 60}'
`
	_, got, _ := strings.Cut(runReadme(t, withStatusChecks(t, section, 4)+twoWorkers), "RESPONSES\n")
	wantShownOutput(t, section, got)
}

func TestReadme_AWorkerFreezes(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	section := readmeSection(t, "A worker freezes")
	examples, err := filepath.Abs("../examples")
	if err != nil {
		t.Fatal(err)
	}

	// The script builds its API, so it needs Go's cache.
	const asInACheckout = "ln -s %q examples; export HOME=%q GOCACHE=%q\n"
	script := fmt.Sprintf(asInACheckout, examples, os.Getenv("HOME"), os.Getenv("GOCACHE")) + codeBlocks(t, section, "sh")[0]
	wantShownOutput(t, section, runReadme(t, script))
}

// wantShownOutput compares an output with the one in a section, apart from times, fencing tokens and what it leaves out.
func wantShownOutput(t *testing.T, section, got string) {
	t.Helper()
	shown := codeBlocks(t, section, "text")[0]
	pattern := regexp.MustCompile(`\d{4}-[^"]*|\d{16}|…`).ReplaceAllString(regexp.QuoteMeta(shown), ".*")
	if !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		t.Errorf("the commands printed\n%swant what the README shows:\n%s", got, shown)
	}
}

func TestScheduledJobs_CrontabOfTheManual(t *testing.T) {
	t.Parallel()
	_, job, _ := strings.Cut(codeBlocks(t, "../docs/scheduled-jobs.md", "sh")[0], "0 2 * * *")

	const report = `printf '#!/bin/sh\necho reported\n' > report.sh; chmod +x report.sh` + "\n"
	got := runReadme(t, "source gateway-data/env\n"+report+job+job)

	if strings.Count(got, "reported\n") != 1 {
		t.Errorf("ran the crontab's line for two machines, and got\n%swant reported, once", got)
	}
}

func TestReadme_APolicyAQuotaAndAnAuditEvent(t *testing.T) {
	t.Parallel()
	section := readmeSection(t, "A policy, a quota and an audit event")

	const stop = "kill $!; wait $!; rm dev.log; mkdir docs\n"
	const awaitAPI = "until curl -s -o /dev/null http://127.0.0.1:3000; do sleep 0.1; done\n"
	script := stop + strings.Replace(strings.Join(codeBlocks(t, section, "sh"), ""), "make run\n", makeRun+awaitAPI, 1)

	// The limit is for one clock hour, so both requests have to be in the same one.
	const notAtTheEndOfAnHour = "until [ $(date -u +%M%S) -lt 5945 ]; do sleep 1; done\n"
	script = strings.Replace(script, "\nget $", "\n"+notAtTheEndOfAnHour+"get $", 1)
	got := runReadme(t, withFreePorts(t, script, "3000")+"gateway traffic\n")

	for _, want := range []string{"200 OK", "429 Too Many Requests", "Retry-After: ", "refused by requests_per_hour (1 of 1)", "ENDPOINT", "GET /"} {
		if !strings.Contains(got, want) {
			t.Errorf("the commands printed\n%swant both responses, an audit event and a report, with %q", got, want)
		}
	}
}

func readmeSection(t *testing.T, title string) string {
	t.Helper()
	return pageSection(t, "../README.md", title)
}

// withStatusChecks returns a section's commands. Each one with a status as its comment has to print that status.
func withStatusChecks(t *testing.T, section string, want int) string {
	t.Helper()
	script := strings.Join(codeBlocks(t, section, "sh"), "")
	checks := regexp.MustCompile(`(?m) +# (\d{3})$`)
	if got := len(checks.FindAllString(script, -1)); got != want {
		t.Fatalf("%d commands say which status they get, want %d", got, want)
	}
	return checks.ReplaceAllString(script, ` | grep ' $1$$'`)
}

// runReadme runs a script beside a new gateway for development, and returns its output.
func runReadme(t *testing.T, script string) string {
	t.Helper()
	return runShell(t, afterMakeRun+script, "GATEWAY_ADDR=127.0.0.1:0", "GATEWAY_ADMIN_ADDR=127.0.0.1:0", "GATEWAY_STORE_TIMEOUT=20s")
}
