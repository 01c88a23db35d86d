package lockcmd

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/run"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// parseRun returns the options of "gateway run" for a command line.
func parseRun(words []string) (run.Options, error) {
	var f runFlags
	flags := pflag.NewFlagSet("run", pflag.ContinueOnError)
	f.declare(flags)
	if err := flags.Parse(words); err != nil {
		return run.Options{}, err
	}
	return f.options(4711, flags.Args(), words)
}

func TestRun_ParsesFlagsBeforeAndAfterTheName(t *testing.T) {
	defaults := run.Options{
		Supervisor: 4711, Name: "report", Command: []string{"bin/report.sh", "--ttl", "x"},
		TTL: 30 * time.Second, Wait: math.MaxInt64, Grace: 5 * time.Second, BusyExit: 75,
	}
	for args, change := range map[string]func(*run.Options){
		"report":                                 func(*run.Options) {},
		"report --ttl 10m --grace 1m --once 20h": func(o *run.Options) { o.TTL, o.Grace, o.Once = 10*time.Minute, time.Minute, 20*time.Hour },
		"report --timeout 1d --quiet":            func(o *run.Options) { o.Timeout, o.Quiet = 24*time.Hour, true },
		"--ttl 10m report":                       func(o *run.Options) { o.TTL, o.Grace = 10*time.Minute, 10*time.Second },
		"report --every 1m":                      func(o *run.Options) { o.Every, o.TTL, o.Grace = time.Minute, 15*time.Second, 2500*time.Millisecond },
		"report --every 12s --grace 1s":          func(o *run.Options) { o.Every, o.TTL, o.Grace = 12*time.Second, 10*time.Second, time.Second },
		"report --every 1m --grace 10s":          func(o *run.Options) { o.Every, o.Grace = time.Minute, 10*time.Second },
		"report --every 1h --overdue 1h":         func(o *run.Options) { o.Every, o.Overdue = time.Hour, time.Hour },
		"--wait 0 report --busy-exit 0":          func(o *run.Options) { o.Wait, o.BusyExit = 0, 0 },
		"--wait=5m report --holder cron-2 --ttl 6s": func(o *run.Options) {
			o.Wait, o.Holder, o.TTL, o.Grace = 5*time.Minute, "cron-2", 6*time.Second, time.Second
		},
	} {
		want := defaults
		want.Arguments = strings.Fields(args)
		change(&want)
		got, err := parseRun(append(strings.Fields(args), "--", "bin/report.sh", "--ttl", "x"))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("run %s: got %+v, %v; want %+v", args, got, err, want)
		}
	}
}

func TestRun_AddsIntervalToOverdueShorterThanInterval(t *testing.T) {
	for overdue, want := range map[string]string{"1h": "25h", "10m": "24h10m", "30s": "24h0m30s"} {
		got, err := parseRun([]string{"report", "--every", "24h", "--overdue", overdue, "--", "true"})
		warning := got.CorrectOverdue()

		wantOverdue, _ := time.ParseDuration(want)
		if err != nil || got.Overdue != wantOverdue || !strings.Contains(warning, "using --overdue "+want+" instead") {
			t.Errorf("--overdue %s: got %v, error %v and warning %q; want %s and a note that says so", overdue, got.Overdue, err, warning, want)
		}
	}
}

func TestRun_ExplainsInvalidArguments(t *testing.T) {
	for args, want := range map[string]string{
		"":                                              "the lock name is missing",
		"-- true":                                       "the lock name is missing",
		"report":                                        "gateway run report -- ./report.sh",
		"report --":                                     "the command is missing",
		"report ./report.sh":                            `unexpected argument "./report.sh"`,
		"report ls -l":                                  `unexpected argument "ls"`,
		"report --holder -- true":                       "--holder needs a value",
		"report df -h":                                  `unexpected argument "df"`,
		"report --tll 5s -- true":                       "unknown flag --tll",
		"report -ttl 5s -- true":                        "-ttl needs two dashes: use --ttl",
		"report -holder a -- true":                      "-holder needs two dashes: use --holder",
		"report --ttl 4s -- true":                       "--ttl: must be 5s to 2160h",
		"report --once 1s -- true":                      "--once: must be 5s to 2160h",
		"report --once 100000h -- true":                 "--once: must be 5s to 2160h",
		"report --every 9s -- true":                     "--every: must be 10s to 180d",
		"report --every 0 -- true":                      "--every: must be 10s to 180d",
		"report --every 24h --once 1h -- true":          "can't be used with --once",
		"report --every 24h --wait 12h -- true":         "--wait: must be less than 12h",
		"report --overdue 4d -- true":                   "--overdue: requires --every or --once",
		"report --once 1h --overdue 0 -- true":          "--overdue: must be 1s to 400d",
		"report --timeout -1s -- true":                  "--timeout: ",
		"report --wait -1s -- true":                     "--wait: ",
		"report --busy-exit 256 -- true":                "--busy-exit: must be 0 to 255",
		"report --grace 11s -- true":                    "--grace: must be at most a third of the TTL",
		strings.Repeat("n", 124) + " --once 1h -- true": "--once: the lock name must be at most 123 characters",
	} {
		var stderr bytes.Buffer
		err := app.Run(t.Context(), cli.Env{Stderr: &stderr}, strings.Fields("run "+args))
		if !errors.Is(err, cli.ExitCode(run.ExitFailed)) || !strings.Contains(stderr.String(), want) {
			t.Errorf("run %q: got %v and %q, want a failure with %q", args, err, stderr.String(), want)
		}
	}
}
