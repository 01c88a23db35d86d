package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

var auditSeed = flag.Uint64("audit-seed", 1, "the seed from which the judge of the audit log draws its scenes")

// auditScene plays a scene to the end of the gateway's process.
type auditScene struct {
	name       string
	play       func(*office)
	isGraceful bool // true if each request also has to get its usual line
}

var auditScenes = []auditScene{
	{"calm", playCalm, true},
	{"rotation", playRotation, true},
	{"requests outlast the shutdown", playShutdown, true},
	{"kill", playKill, false},
	{"a full disk, then a restart", playFullDisk, false},
	{"an unread pipe, then a kill", playUnreadPipe, false},
}

// TestAuditStrict_LogHasEveryRequestWithAnEffect is the judge of GATEWAY_AUDIT_STRICT. It knows only what its clients and
// its API saw. Each request that has reached the API, got or freed a lock, or called the registry must have a line.
func TestAuditStrict_LogHasEveryRequestWithAnEffect(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(*auditSeed, 1))

	for _, scene := range auditScenes {
		for _, isGuarded := range []bool{false, true} {
			seed := random.Uint64()
			if isGuarded && scene.isGraceful { // the gateway can't end an app's own handlers
				continue
			}

			t.Run(fmt.Sprintf("%s, guarded=%t", scene.name, isGuarded), func(t *testing.T) {
				o := newOffice(t, seed, isGuarded)
				scene.play(o)

				o.wantLines("a first line", func(line harness.Record) bool { return line.Text("begins") != "" })
				if scene.isGraceful {
					o.wantLines("its usual line", isUsualLine)
				}
			})
		}
	}
}

func TestShutdown_LosesNoAuditLine(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	o := newOffice(t, *auditSeed, false)
	o.gateway.Settings["GATEWAY_AUDIT_STRICT"] = "false"
	o.gateway.Settings["GATEWAY_AUDIT_FORWARDED"] = "all"

	playShutdown(o)
	o.wantLines("its usual line", isUsualLine)
}

func isUsualLine(line harness.Record) bool {
	isEndEvent := line.Text("operation") == "stream" || line.Text("code") == "response_incomplete"
	return line.Text("operation") != "" && !isEndEvent
}

// wantLines fails the test unless each request of the tally has exactly one line of a kind.
func (o *office) wantLines(kind string, isOfKind func(harness.Record) bool) {
	o.t.Helper()
	lines := map[string]int{} // by request id
	for text := range strings.Lines(o.log()) {
		if line, err := harness.ParseRecord(text); err == nil && isOfKind(line) {
			lines[line.Text("request_id")]++
		}
	}

	all, wrong := map[string]int{}, map[string]int{} // by effect
	for id, effect := range o.tally() {
		all[effect]++
		if lines[id] != 1 {
			wrong[effect]++
		}
	}

	o.t.Logf("%d refusals, and these effects: %v", o.refused.Load(), all)
	if len(wrong) > 0 {
		o.t.Errorf("with -audit-seed=%d, these requests lack %s, or have it twice: %v", *auditSeed, kind, wrong)
	}
}

func playCalm(o *office) {
	o.open()
	o.endClients()
	o.gateway.Stop()
}

func playRotation(o *office) {
	testkit.Program(o.t, "logrotate", "/usr/sbin")
	config := harness.WriteFile(o.t, "logrotate.conf", logrotateExample(o.t, o.logPath))
	o.open()

	for range 3 {
		logrotate := exec.CommandContext(o.t.Context(), "logrotate", "--force", "--state", config+".state", config) //nolint:gosec // our own arguments
		if out, err := logrotate.CombinedOutput(); err != nil {
			o.t.Fatalf("logrotate: %v: %s", err, out)
		}
		if o.random.IntN(2) == 0 {
			o.gateway.Signal(syscall.SIGHUP)
		}
		o.goOn()
	}

	o.endClients()
	o.gateway.Stop()
}

func playShutdown(o *office) {
	o.open()
	o.gateway.Stop()
	o.endClients()

	if got, want := strings.Count(o.log(), `"response_incomplete"`), o.count(apiStreams); got < want {
		o.t.Errorf("the shutdown has cut off %d streams, but only %d lines say so", want, got)
	}
}

func playKill(o *office) {
	o.open()
	o.crash()
	o.gateway.Process.Wait()
}

// crash kills the gateway without waiting for any audit line, and ends the clients.
func (o *office) crash() {
	o.gateway.Crash()
	o.endClients()
}

// playFullDisk limits the size of the process's files. The log begins with a hole, so that only it reaches the limit.
func playFullDisk(o *office) {
	o.logStart = 1 << 30
	harness.Rewrite(o.t, o.logPath, "")
	if err := os.Truncate(o.logPath, o.logStart); err != nil {
		o.t.Fatal(err)
	}
	o.open()

	size := uint64(o.logStart) + uint64(len(o.log())+20_000+o.random.IntN(10_000)) //nolint:gosec // both are positive
	if err := unix.Prlimit(o.gateway.Process.PID, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: size, Max: size}, nil); err != nil {
		o.t.Fatal(err)
	}
	o.untilLogFails()

	o.crash()
	o.gateway.Process.Wait()
	playKill(o)
}

func playUnreadPipe(o *office) {
	o.gateway.Settings["GATEWAY_AUDIT_LOG"] = "stdout"
	o.open()

	o.gateway.Stdout.StopReading()
	resume := sync.OnceFunc(o.gateway.Stdout.ResumeReading)
	defer resume()
	o.untilLogFails()

	o.crash()
	resume() // for what is still in the pipe
	o.gateway.Process.Wait()
}

// untilLogFails waits until the gateway reports its log, and then lets the clients go on.
func (o *office) untilLogFails() {
	testkit.Eventually(o.t, "the gateway reports its audit log", func() bool {
		_, body := o.gateway.AdminGet("/readyz")
		return strings.Contains(body, "the audit log can't be written")
	})
	o.goOn()
}
