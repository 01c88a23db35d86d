package harness

import (
	"cmp"
	"flag"
	"log"
	"math"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"
)

// MaxWait is the timeout for operations that should finish quickly. It's generous because only a failing test waits that long.
const MaxWait = time.Minute

// Share is the fraction of the go test -parallel limit that a suite may use.
type Share float64

// The three suites run concurrently, so they split the -parallel limit between them. Go would otherwise give each
// package the full limit, and the suites would start three times as many servers and miss their deadlines.
const (
	MainShare    Share = 1 - ManualShare - UpgradeShare
	ManualShare  Share = 0.17
	UpgradeShare Share = 0.08
)

// Suite configures how a package's tests run.
type Suite struct {
	Share Share // 0 means all of -parallel

	// Build builds the gateway under test and writes it to path. The default enables the race detector if the tests use it.
	Build func(path string) error
}

// Run builds the gateway and runs the tests. Call it from TestMain.
func (s Suite) Run(m *testing.M) {
	flag.Parse()
	setParallel(cmp.Or(s.Share, 1))
	unignoreSignals()

	if err := s.buildAndRun(m); err != nil {
		log.Fatalf("building the gateway: %v", err)
	}
}

func (s Suite) buildAndRun(m *testing.M) error {
	dir, err := os.MkdirTemp("", "gateway-e2e-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary directory

	if s.Build == nil {
		s.Build = buildLikeTests
	}
	binary = filepath.Join(dir, "gateway")
	if err := s.Build(binary); err != nil {
		return err
	}

	m.Run() // the testing package uses this result as the exit code when TestMain returns
	return nil
}

// setParallel multiplies the -parallel limit by share. If the flag isn't set, it starts from a limit of several tests
// per CPU, because the tests mostly wait for timeouts and for leases to expire. The minimum saturates two CPUs.
// Raising it wouldn't shorten make test-all, and would bring every test closer to its deadlines.
func setParallel(share Share) {
	const name = "test.parallel"
	total := max(20, 6*runtime.GOMAXPROCS(0))
	flag.Visit(func(f *flag.Flag) {
		if f.Name == name {
			total, _ = strconv.Atoi(f.Value.String()) // it's an integer flag
		}
	})

	own := int(math.Round(float64(total) * float64(share)))
	_ = flag.Set(name, strconv.Itoa(max(1, own))) // always defined by the testing package
}

// unignoreSignals makes sure that child processes don't ignore SIGINT or SIGHUP. The tests may start with those signals
// ignored, under nohup or as a script's background job, and children would inherit that. Installing a handler prevents
// it, because exec resets handled signals to their defaults.
func unignoreSignals() {
	for _, s := range []os.Signal{syscall.SIGINT, syscall.SIGHUP} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}
