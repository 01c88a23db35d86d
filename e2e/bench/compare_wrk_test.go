package bench

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// wrkResult is what a server did in one round.
type wrkResult struct {
	requests  float64
	latency   time.Duration // the median
	cpuTime   time.Duration
	storeTime time.Duration // CPU time of the server's Redis
}

// takeTurns puts each server under load for one second in total, one server at a time. wrk can't run for less than a
// second, so each server gets its own wrk process, which is suspended between turns.
func takeTurns(t *testing.T, servers []server, connections int, script string) (results []wrkResult) {
	t.Helper()
	var all []*wrk
	for _, s := range servers {
		all = append(all, startWrk(t, s, fmt.Sprintf("-d%ds", len(servers)), fmt.Sprint("-c", connections), "-s", harness.WriteFile(t, "wrk.lua", script)))
	}
	for range time.Second / turn {
		for _, i := range rand.Perm(len(all)) { // a fixed order would favor the last
			all[i].signal(syscall.SIGCONT)
			time.Sleep(turn)
			all[i].signal(syscall.SIGSTOP)
		}
	}
	for _, w := range all {
		results = append(results, w.finish())
	}
	return results
}

// wrk is a process that puts load on a server.
type wrk struct {
	t                      *testing.T
	cmd                    *exec.Cmd
	out                    bytes.Buffer
	server                 server
	cpuBefore, storeBefore time.Duration
}

// startWrk returns a suspended wrk.
func startWrk(t *testing.T, s server, flags ...string) *wrk {
	t.Helper()
	w := &wrk{t: t, server: s, cpuBefore: s.cpuTime(t), storeBefore: s.storeTime(t)}
	w.cmd = exec.CommandContext(t.Context(), "wrk", append(flags, "-t1", "--latency", "http://"+s.address)...) //nolint:gosec // our own arguments
	w.cmd.Stdout, w.cmd.Stderr = &w.out, &w.out
	if err := w.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	w.signal(syscall.SIGSTOP)
	return w
}

func (w *wrk) signal(s syscall.Signal) { _ = w.cmd.Process.Signal(s) } // finish reports a wrk that has failed

func (w *wrk) finish() (result wrkResult) {
	w.t.Helper()
	w.signal(syscall.SIGCONT)
	err := w.cmd.Wait()
	out := w.out.String()
	find := func(pattern string) string {
		found := regexp.MustCompile(pattern).FindStringSubmatch(out)
		if err != nil || found == nil || strings.Contains(out, "Non-2xx") || strings.Contains(out, "Socket errors") {
			w.t.Fatalf("wrk: %v\n%s", err, out)
		}
		return found[1]
	}
	result.requests, _ = strconv.ParseFloat(find(`(\d+) requests in`), 64)
	result.latency, _ = time.ParseDuration(find(`50%\s+(\S+)`))
	result.cpuTime = w.server.cpuTime(w.t) - w.cpuBefore
	result.storeTime = w.server.storeTime(w.t) - w.storeBefore
	return result
}
