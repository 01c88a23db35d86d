package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

var auditSeed = flag.Uint64("audit-seed", 1, "random seed for the audit log checker's scenarios")

// auditScenario is a scenario that runs until the gateway process exits.
type auditScenario struct {
	name       string
	play       func(*auditEnv)
	isGraceful bool // whether each request must also get its regular audit line
}

var auditScenarios = []auditScenario{
	{"no faults", playAuditNoFaults, true},
	{"rotation", playRotation, true},
	{"requests outlast the shutdown", playShutdown, true},
	{"kill", playKill, false},
	{"a full disk, then a restart", playFullDisk, false},
	{"an unread pipe, then a kill", playUnreadPipe, false},
}

// TestAuditStrict_LogHasEveryRequestWithAnEffect is the checker for GATEWAY_AUDIT_STRICT. It relies only on what the
// clients and the API observed. Every request that reached the API, acquired or freed a lock, or called the registry
// must have an audit line.
func TestAuditStrict_LogHasEveryRequestWithAnEffect(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(*auditSeed, 1))

	for _, scenario := range auditScenarios {
		for _, isGuarded := range []bool{false, true} {
			seed := random.Uint64()
			if isGuarded && scenario.isGraceful { // the gateway can't end an app's own handlers
				continue
			}

			t.Run(fmt.Sprintf("%s, guarded=%t", scenario.name, isGuarded), func(t *testing.T) {
				e := newAuditEnv(t, seed, isGuarded)
				scenario.play(e)

				e.wantLines("a write-ahead line", func(line harness.Record) bool { return line.Text("begins") != "" })
				if scenario.isGraceful {
					e.wantLines("a regular line", isRegularAuditLine)
				}
			})
		}
	}
}

func TestShutdown_LosesNoAuditLine(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newAuditEnv(t, *auditSeed, false)
	e.gateway.Settings["GATEWAY_AUDIT_STRICT"] = "false"
	e.gateway.Settings["GATEWAY_AUDIT_FORWARDED"] = "all"

	playShutdown(e)
	e.wantLines("a regular line", isRegularAuditLine)
}

func isRegularAuditLine(line harness.Record) bool {
	isEndEvent := line.Text("operation") == "stream" || line.Text("code") == "response_incomplete"
	return line.Text("operation") != "" && !isEndEvent
}

// wantLines fails the test unless every request in the tally has exactly one audit line of the given kind.
func (e *auditEnv) wantLines(kind string, isOfKind func(harness.Record) bool) {
	e.t.Helper()
	lines := map[string]int{} // by request id
	for text := range strings.Lines(e.log()) {
		if line, err := harness.ParseRecord(text); err == nil && isOfKind(line) {
			lines[line.Text("request_id")]++
		}
	}

	all, wrong := map[string]int{}, map[string]int{} // by effect
	for id, effect := range e.tally() {
		all[effect]++
		if lines[id] != 1 {
			wrong[effect]++
		}
	}

	e.t.Logf("%d refusals; requests by effect: %v", e.refused.Load(), all)
	if len(wrong) > 0 {
		e.t.Errorf("-audit-seed=%d: want %s exactly once per request; requests with none or several, by effect: %v", *auditSeed, kind, wrong)
	}
}

func playAuditNoFaults(e *auditEnv) {
	e.open()
	e.endClients()
	e.gateway.Stop()
}

func playRotation(e *auditEnv) {
	testkit.Program(e.t, "logrotate", "/usr/sbin")
	config := harness.WriteFile(e.t, "logrotate.conf", logrotateExample(e.t, e.logPath))
	e.open()

	for range 3 {
		if err := rotateAuditLog(e.t, config, e.logPath); err != nil {
			e.t.Fatal(err)
		}
		if e.random.IntN(2) == 0 {
			e.gateway.Signal(syscall.SIGHUP)
		}
		e.runMoreRequests()
	}

	e.endClients()
	e.gateway.Stop()
}

func playShutdown(e *auditEnv) {
	e.open()
	e.gateway.Stop()
	e.endClients()

	if got, want := strings.Count(e.log(), `"response_incomplete"`), e.count(apiStreams); got < want {
		e.t.Errorf("the shutdown cut off %d streams, but only %d audit lines have response_incomplete", want, got)
	}
}

func playKill(e *auditEnv) {
	e.open()
	e.crash()
	e.gateway.Process.Wait()
}

// crash kills the gateway without waiting for any audit lines, then stops the clients.
func (e *auditEnv) crash() {
	e.gateway.Crash()
	e.endClients()
}

// playFullDisk simulates a full disk by limiting the process's file size. The log starts as a large sparse file so that
// no other file reaches the limit.
func playFullDisk(e *auditEnv) {
	e.logStart = 1 << 30
	harness.Rewrite(e.t, e.logPath, "")
	if err := os.Truncate(e.logPath, e.logStart); err != nil {
		e.t.Fatal(err)
	}
	e.open()

	size := uint64(e.logStart) + uint64(len(e.log())+20_000+e.random.IntN(10_000)) //nolint:gosec // both are positive
	if err := unix.Prlimit(e.gateway.Process.PID, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: size, Max: size}, nil); err != nil {
		e.t.Fatal(err)
	}
	e.untilLogFails()

	e.crash()
	e.gateway.Process.Wait()
	playKill(e)
}

func playUnreadPipe(e *auditEnv) {
	e.gateway.Settings["GATEWAY_AUDIT_LOG"] = "stdout"
	e.open()

	e.gateway.Stdout.StopReading()
	resume := sync.OnceFunc(e.gateway.Stdout.ResumeReading)
	defer resume()
	e.untilLogFails()

	e.crash()
	resume() // drain the pipe
	e.gateway.Process.Wait()
}

// untilLogFails waits until the gateway reports that it can't write its audit log, then lets the clients run a while
// longer.
func (e *auditEnv) untilLogFails() {
	testkit.Eventually(e.t, "the gateway reports that it can't write its audit log", func() bool {
		_, body := e.gateway.AdminGet("/readyz")
		return strings.Contains(body, "the audit log can't be written")
	})
	e.runMoreRequests()
}
