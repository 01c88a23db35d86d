package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// makeRun starts the same gateway as `make run`. The log may not exist yet, so grep needs -s. Otherwise its error message
// would end up in the output that the tests check.
const makeRun = `gateway dev > dev.log 2>&1 &
until grep -qs 'gateway run demo' dev.log; do kill -0 $!; sleep 0.1; done
`

// afterMakeRun runs makeRun with a data directory left by a release that had no registry.
const afterMakeRun = `
mkdir -m 700 gateway-data
(umask 077; openssl rand -hex 26 > gateway-data/secret; echo 'export LOCKS_KEY=sk-of-an-earlier-start' > gateway-data/env)
` + makeRun

func TestReadme_LockAPI(t *testing.T) {
	t.Parallel()
	section := readmeSection(t, "The lock API")
	inEachShell(t, func(t *testing.T, paste func(string) string) {
		wantShownOutput(t, runReadme(t, paste(commandsOf(t, section))), section)
	})
}

func TestLockAPI_DocumentedRequests(t *testing.T) {
	t.Parallel()
	section := fixture.PageSection(t, "../../docs/reference/lock-api.md", "Requests")
	inEachShell(t, func(t *testing.T, paste func(string) string) {
		wantShownOutput(t, runReadme(t, paste("source gateway-data/env\n"+commandsOf(t, section))), section)
	})
}

func TestReadme_FrozenWorkerExample(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	section := readmeSection(t, "A worker freezes")
	examples, err := filepath.Abs("../../examples")
	if err != nil {
		t.Fatal(err)
	}

	// The script builds its API, so it needs Go's cache.
	const asInACheckout = "source gateway-data/env; ln -s %q examples; export HOME=%q GOCACHE=%q\n"
	script := fmt.Sprintf(asInACheckout, examples, os.Getenv("HOME"), os.Getenv("GOCACHE")) + fixture.CodeBlocks(t, section, "sh")[0]
	wantShownOutput(t, runReadme(t, script), section)
}

func TestScheduledJobs_DocumentedCrontabRunsJobOnce(t *testing.T) {
	t.Parallel()
	_, job, _ := strings.Cut(commandsOf(t, guideSection(t, "scheduled-jobs.md", "Schedule it")), "0 2 * * *")

	const report = `printf '#!/bin/sh\necho reported\n' > report.sh; chmod +x report.sh` + "\n"
	got := runReadme(t, "source gateway-data/env\n"+report+job+job)

	if strings.Count(got, "reported\n") != 1 {
		t.Errorf("running the crontab line as two machines: got\n%swant exactly one report", got)
	}
}

func TestReadme_PolicyQuotaAndAuditExample(t *testing.T) {
	t.Parallel()
	edge, lookup := readmeSection(t, "The edge tier"), readmeSection(t, "Find a request by its id")
	script := strings.Replace(commandsOf(t, edge)+reportsOnATerminal(t, commandsOf(t, lookup)), "make run\n", makeRun, 1)

	// The limit is for one clock hour, so both requests have to be in the same one.
	const notAtTheEndOfAnHour = "until [ $(date -u +%M%S) -lt 5945 ]; do sleep 1; done\n"
	script = strings.Replace(script, "\nget -H", "\n"+notAtTheEndOfAnHour+"get -H", 1)

	const stop = "kill $!; wait $!; rm dev.log; mkdir docs\n"
	inEachShell(t, func(t *testing.T, paste func(string) string) {
		wantShownOutput(t, runReadme(t, stop+paste(withFreePorts(t, script, "3000"))), edge, lookup)
	})
}

func TestEmbedding_FirstAppServesALockAndARoute(t *testing.T) {
	t.Parallel()
	section := guideSection(t, "embedding.md", "Your first app")
	local := strings.NewReplacer("127.0.0.1:3000", redistest.FreeAddr(t))

	source := local.Replace(fixture.CodeBlocks(t, section, "go")[0])
	app := filepath.Join(t.TempDir(), "app")
	if err := harness.Build(harness.RepoPath("."), harness.WriteFile(t, "main.go", source), app); err != nil {
		t.Fatal(err)
	}

	policy := harness.WriteFile(t, "policy.yaml", fixture.CodeBlocks(t, section, "yaml")[0])
	script := strings.Replace(local.Replace(commandsOf(t, section)), "go build -o app", fmt.Sprintf("ln -s %q %q .", app, policy), 1)
	wantShownOutput(t, harness.RunShell(t, script, "GATEWAY_STORE_TIMEOUT=20s"), section)
}

func readmeSection(t *testing.T, title string) string {
	t.Helper()
	return fixture.PageSection(t, "../../README.md", title)
}

// commandsOf returns all shell commands of a page or section.
func commandsOf(t *testing.T, page string) string {
	t.Helper()
	return strings.Join(fixture.CodeBlocks(t, page, "sh"), "")
}

// inEachShell runs a test in bash and in an interactive zsh, as on a Mac, where # doesn't start a comment. paste turns
// commands into a RunShell script that feeds them to that shell.
func inEachShell(t *testing.T, test func(t *testing.T, paste func(commands string) string)) {
	t.Helper()
	t.Run("bash", func(t *testing.T) {
		test(t, func(commands string) string { return commands })
	})

	t.Run("zsh", func(t *testing.T) {
		// These options keep prompts out of the output, and keep background jobs in the process group that RunShell kills.
		const start = "PS1= PS2= %q -f -i -e +o zle +o promptsp +o monitor +o bgnice < %q\n"
		zsh := testkit.Program(t, "zsh")
		test(t, func(commands string) string { return fmt.Sprintf(start, zsh, harness.WriteFile(t, "pasted", commands)) })
	})
}

// runReadme starts a fresh development gateway, runs a script and returns its output.
func runReadme(t *testing.T, script string) string {
	t.Helper()
	return harness.RunShell(t, afterMakeRun+script, "GATEWAY_ADDR=127.0.0.1:0", "GATEWAY_ADMIN_ADDR=127.0.0.1:0", "GATEWAY_STORE_TIMEOUT=20s")
}
