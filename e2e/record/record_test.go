// Package record runs a released gateway on each store and saves its data as fixtures for internal/testkit/released.
// Run it with make record-release. It's written as a test because the harness needs one.
package record

import (
	"flag"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

var revision = flag.String("commit", "", "record the fixtures of this commit")

func TestRecord(t *testing.T) {
	if *revision == "" {
		t.Skip("only make record-release records fixtures")
	}
	commit := strings.TrimSpace(run(t, "git", "rev-parse", "--verify", "--short=8", *revision+"^{commit}"))
	version := strings.TrimSpace(run(t, "git", "show", commit+":internal/setup/build/next.txt"))
	must(t, checkUnrecorded(version))

	t.Logf("building commit %s", commit)
	program, err := harness.BinaryAt(commit)
	must(t, err)
	app := fixture.BuildApp(t, harness.SourceAt(t, commit))
	stores := []store{localStore(t), redisStore(t), postgresStore(t)}
	source := interruptedStore(t, program)
	for _, s := range stores {
		s.fill(t, program, source)
	}

	t.Log("recording takes three minutes, and waits for the next hour if this one is about to end")
	testkit.AvoidEndOf(time.Hour, 4*time.Minute) // the checks expect all usage to be in one hour
	recorded := make([]files, len(stores))
	group := harness.Together(t)
	for i, s := range stores {
		group.Run(s.name, func(t *testing.T) { recorded[i] = record(t, program, app, s) })
	}
	group.Wait()
	if t.Failed() {
		return // a partial set of fixtures would block the next attempt
	}

	all := files{}
	for i, s := range stores {
		for name, content := range recorded[i] {
			all[s.name+"/"+name] = content
		}
	}
	all.write(t, version)
	t.Logf("recorded %s; now run: go test ./lockcore/store/... -run Released", version)
}

// recording is one run of the scenario on one store.
type recording struct {
	t      *testing.T
	g      *harness.Gateway
	fleet  *fixture.RegistryFleet
	dir    string // the gateway's working directory, which holds its policy
	policy string // the final policy

	leases   []*lease     // the content of leases.json
	records  object       // the content of records.json
	registry object       // the content of registry.json
	keys     []*issuedKey // the keys in the registry
	leaked   *issuedKey   // a revoked key that the scenario puts in lock names
	files    files
}

// record runs the scenario and returns the store's fixtures.
func record(t *testing.T, program, app string, s store) files {
	r := start(t, program, s)

	r.changePlans()
	r.leaked = r.fillRegistry()
	r.listRegistry()
	r.holdLocks()
	r.runJobs()
	r.leakSecrets(r.leaked.Key)
	r.useLockedRoute()
	r.useBufferedRoute()
	r.leaveQueue()
	r.hitLimits()
	r.billStreams()
	r.forwardInLoop()
	r.loseResponse()
	r.failToConnect()
	var appLog string
	if s.isShared {
		appLog = r.callApp(app)
	}
	r.floodWithErrors()
	r.stallDownload() // takes long enough for the gateway to write all usage so far

	if s.markUsage != nil {
		s.markUsage(r)
	}
	r.addLateUsage()
	r.queueWaiters()
	r.acquireLast()

	// The gateway writes its row every 30 seconds, and the waiters give up after 55.
	time.Sleep(35 * time.Second)
	r.listRecords()
	r.g.Kill()
	r.files["audit.jsonl"] = r.g.Stdout.String() + appLog
	s.save(r)
	r.findStampKey()

	// A gateway counts as crashed after 70 seconds without a heartbeat.
	time.Sleep(75 * time.Second)
	r.runGateway()
	r.listGaps()
	r.tryKeys()

	r.files["leases.json"] = asJSON(t, r.leases)
	r.files["records.json"] = asJSON(t, r.records)
	return r.files
}

func start(t *testing.T, program string, s store) *recording {
	api := startAPI(t)
	policy := strings.ReplaceAll(harness.ReadFile(t, "testdata/policy.yaml"), "API_ADDRESS", strings.TrimPrefix(api, "http://"))
	dir := filepath.Dir(harness.WriteFile(t, "policy.yaml", firstPolicy(policy)))
	r := &recording{t: t, dir: dir, policy: policy, records: object{"policy": policy}, files: files{}}

	fleet, settings := fixture.NewEmptyFleet(t, s.url, s.registryURL)
	settings["GATEWAY_POLICY_FILE"] = "policy.yaml" // relative, because the recorded warnings include this path
	settings["GATEWAY_UPSTREAM"] = api
	settings["GATEWAY_AUDIT_FORWARDED"] = "all"
	settings["GATEWAY_AUDIT_STRICT"] = "true"

	// Both limits are above the defaults, so the retention note affects a gateway that doesn't set them.
	settings["GATEWAY_AUDIT_HISTORY_AGE"] = "30d"
	settings["GATEWAY_AUDIT_HISTORY_SIZE"] = "2GiB"
	r.records["retention"] = "keeps events for 30 days, or less if they need more than 2 GiB"

	r.g = harness.New(t, settings)
	r.g.Program = program
	r.fleet = fleet
	r.fleet.Gateways[0] = r.g
	r.runGateway()
	return r
}

func (r *recording) runGateway() {
	r.g.Run(func(cmd *exec.Cmd) { cmd.Dir = r.dir })
	r.g.UntilAdmin(r.t, "/readyz", "")
}

// worker returns a client with a service-role key for project.
func (r *recording) worker(project uuid.UUID) *harness.Client {
	return r.g.ClientWith(r.t, fixture.KeyOf(r.t, r.g, project, "worker"))
}

// run runs a program and returns its standard output.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program, args...) //nolint:gosec // our own arguments
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
