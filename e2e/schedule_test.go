package e2e

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const (
	timetables   = 4 // run concurrently, each on its own gateway
	scheduleOnce = 9 // seconds
)

// scheduleRounds run in order, and the three clients take turns going first. The number of rounds isn't a multiple of
// three, so each timetable starts with a different client.
var scheduleRounds = []struct {
	takes            int // seconds
	sigterm, restart bool
	overruns         bool // the next round starts before this one has ended
	runs             int  // number of runs that must complete
}{
	{takes: 0, runs: 1},
	{takes: 8, runs: 1}, // its success mark still exists when the next round starts
	{takes: 5, sigterm: true, runs: 1},
	{takes: 11, runs: 1}, // longer than the period
	{takes: 3, restart: true, runs: 1},
	{takes: 22, overruns: true, runs: 1}, // still running when the next round starts
	{takes: 0, runs: 0},                  // skipped, as documented, because the previous round is still running
}

// TestSchedule starts three workers, one for each client, like cron on machines whose clocks differ.
func TestSchedule(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	const dir = "../e2e/testdata/schedule"
	programs := []string{
		"gateway run job --once ${ONCE}s -- sh " + dir + "/job.sh",
		fixture.BuildExample(t, dir+"/main.go"),
		"node " + dir + "/main.mjs",
	}

	cases := harness.Together(t)
	defer cases.Wait()
	for i := range timetables {
		first := i * len(scheduleRounds)
		last := first + len(scheduleRounds) // repeats the first round, to check that a run follows the skipped one
		cases.Run(fmt.Sprintf("rounds %d to %d", first, last), func(t *testing.T) { playRounds(t, programs, first, last) })
	}
}

func playRounds(t *testing.T, programs []string, first, last int) {
	g := harness.Start(t, harness.Settings{"GATEWAY_ADDR": redistest.FreeAddr(t)})
	c := g.Client(t, uuid.New())
	log := harness.WriteFile(t, "log", "")
	drift := rand.New(rand.NewPCG(1, uint64(first))) //nolint:gosec // it isn't negative
	workers := map[string]*fixture.Example{}         // workers that may still be running
	mayRepeat := map[int]bool{}                      // rounds in which a restart kept a worker waiting past the period

	for n := first; n <= last; n++ {
		round := scheduleRounds[n%len(scheduleRounds)]
		began := time.Now()
		for i := range programs {
			time.Sleep(time.Duration(drift.IntN(900)) * time.Millisecond)
			worker := (n + i) % len(programs)
			run := fmt.Sprintf("%d/%d", n, worker)
			workers[run] = fixture.StartExample(t, c, "",
				fmt.Sprintf("export RUN=%s ONCE=%d TAKES=%d; exec %s >>%s", run, scheduleOnce, round.takes, programs[worker], log))
			if i == 0 && round.takes > 0 {
				startedRun(t, log, n) // otherwise, the client that starts fastest would get most runs
			}
		}
		switch {
		case round.sigterm:
			run := startedRun(t, log, n)
			workers[run].Signal(syscall.SIGTERM)
			if isGatewayRun := strings.HasSuffix(run, "/0"); isGatewayRun {
				if err := workers[run].Wait(); fmt.Sprint(err) != "exit status 143" {
					t.Errorf("interrupting gateway run in round %d: got %v, want exit status 143", n, err)
				}
				delete(workers, run)
			}
		case round.restart:
			g.Kill()
			time.Sleep(3 * time.Second) // the job ends meanwhile
			g.Run()
		}

		// The next round begins when this run's period is over, however late the run started.
		left := scheduleOnce + 1
		if !round.overruns {
			for _, worker := range workers {
				worker.WantSuccess()
			}
			clear(workers)
			left -= round.takes

			// On a busy machine, a worker may reach the restarted gateway only after the period, and then correctly runs the job.
			mayRepeat[n] = round.restart && time.Since(began) > time.Duration(scheduleOnce+round.takes)*time.Second
		}
		time.Sleep(time.Duration(left) * time.Second)
	}
	checkSchedule(t, harness.ReadFile(t, log), first, last, mayRepeat)
}

// startedRun waits until the job of a round has started, and returns the name of that run.
func startedRun(t *testing.T, log string, round int) string {
	t.Helper()
	line := regexp.MustCompile(fmt.Sprintf(`start (%d/\d)`, round))
	testkit.Eventually(t, "the job starts", func() bool { return line.MatchString(harness.ReadFile(t, log)) })
	return line.FindStringSubmatch(harness.ReadFile(t, log))[1]
}

func checkSchedule(t *testing.T, log string, first, last int, mayRepeat map[int]bool) {
	t.Helper()
	t.Log(strings.ReplaceAll(log, "\n", ", "))
	running := ""
	for line := range strings.Lines(log) {
		switch event, run, _ := strings.Cut(line, " "); {
		case event == "start" && running == "":
			running = run
		case event != "start" && running == run:
			running = ""
		default:
			t.Errorf("got log line %q while run %q was active, want runs not to overlap", line, running)
		}
	}
	for n := first; n <= last; n++ {
		got, want := strings.Count(log, fmt.Sprintf("done %d/", n)), scheduleRounds[n%len(scheduleRounds)].runs
		isExcused := mayRepeat[n] && got == want+1
		if got != want && !isExcused {
			t.Errorf("round %d was done %d times, want %d", n, got, want)
		}
	}
}
