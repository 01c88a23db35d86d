// Package e2e tests the built gateway as users run it: over HTTP, with real files and real Redis
// servers. Tests of the other packages cover the details; here is what only the whole program can
// show, and one case of everything else.
//
// A test starts a gateway with start and sends requests with a client. Every response, log line and
// exit code is checked for what they all have in common: see response.check and gateway.checkLogs.
//
// A scenario that takes more than a few seconds begins with testkit.Long(t), and then t.Parallel if it mostly waits.
// `make test-long` runs those; to run one, use TEST_LONG=1 go test -run NAME.
package e2e

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"
)

// maxWait limits everything that should take moments. It's generous: only a test that fails waits
// so long.
const maxWait = time.Minute

// binary is the path of the gateway. It's built like the tests, or like a release if its use of memory or
// CPU time is measured.
var binary string

var (
	compare = flag.Bool("compare", false, "run TestCompareWithNginx")
	soak    = flag.Duration("soak", 0, "for how long TestSoak runs, for example 1h")
)

// closeChromium ends the browser, if a test has started it.
var closeChromium = func() {}

// withRaceDetector reports whether the tests were built with -race.
func withRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// buildFlags returns the flags for go build with which packages come from the build cache of the tests.
// Linking is much faster without debug information.
func buildFlags() []string {
	return []string{"-race=" + strconv.FormatBool(withRaceDetector()), "-ldflags=-w"}
}

func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Arg(0) == hostCommand {
		if err := runHost(); err != nil {
			log.Fatal(err)
		}
		return
	}
	os.Exit(buildAndRun(m))
}

func buildAndRun(m *testing.M) int {
	dir, err := os.MkdirTemp("", "gateway-e2e-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	binary = filepath.Join(dir, "gateway")
	command := slices.Concat([]string{"go", "build", "-C", ".."}, buildFlags(), []string{"-o", binary, "./cmd/gateway"})
	if *compare || *soak > 0 {
		command = []string{"make", "-C", "..", "build", "OUTPUT=" + binary}
	}
	build := exec.CommandContext(context.Background(), command[0], command[1:]...) //nolint:gosec // our own arguments
	if out, err := build.CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "building the gateway: %v\n%s", err, out)
		return 1
	}
	passSignalsOn()
	runMoreInParallel()
	defer closeChromium()
	return m.Run()
}

// passSignalsOn lets the processes that tests start get signals that this one ignores, as it does in the background
// of a script or under nohup. A signal that has a handler isn't ignored after exec.
func passSignalsOn() {
	for _, s := range []os.Signal{syscall.SIGINT, syscall.SIGHUP} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}

// group is a number of subtests that run at the same time.
type group struct {
	t       *testing.T
	running sync.WaitGroup
}

// together returns a group for subtests that mostly wait. They start at once and count as one test for -parallel.
// With t.Parallel, each would queue behind all other tests, and then keep a place while it waits.
func together(t *testing.T) *group { return &group{t: t} }

// run starts a subtest, which must not call t.Parallel.
func (g *group) run(name string, test func(*testing.T)) {
	g.running.Go(func() { g.t.Run(name, test) })
}

// wait has to be called before the test returns.
func (g *group) wait() { g.running.Wait() }

// runMoreInParallel runs several tests per processor, unless -parallel is set: most of the time
// they wait for timeouts and leases.
func runMoreInParallel() {
	const name = "test.parallel"
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	if !given {
		_ = flag.Set(name, strconv.Itoa(max(32, 6*runtime.GOMAXPROCS(0)))) // a flag of package testing
	}
}
