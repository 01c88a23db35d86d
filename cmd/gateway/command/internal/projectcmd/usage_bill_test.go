package projectcmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/admin/usageapi"
)

func TestUsageCommand_FailsOnlyForAnIncompleteBill(t *testing.T) {
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set(usageapi.HeaderUntil, "2020-12-01T00:00:00Z")
		w.Header().Set(usageapi.HeaderNote, "This bill uses the current file.")
		if month := r.URL.Query().Get("month"); month == "2020-11" || month == "" {
			w.Header().Set(usageapi.HeaderIncomplete, "A gateway has crashed.")
		}
		_, _ = w.Write([]byte(`[{"requests": 4711}]`))
	}))
	defer admin.Close()

	for args, want := range map[string]error{
		"--month 2020-10":                    nil,
		"--month 2020-11":                    cli.ExitCode(1),
		"--month 2020-11 --allow-incomplete": nil,
		"--since 2020-11":                    nil,
	} {
		var stdout, stderr bytes.Buffer
		err := app.Run(t.Context(), cli.Env{Stdout: &stdout, Stderr: &stderr}, strings.Fields("usage --csv --admin "+admin.URL+" "+args))
		if !errors.Is(err, want) || !strings.Contains(stdout.String(), "4711") {
			t.Errorf("usage %s: got error %v, want %v and the rows\n%s%s", args, err, want, &stdout, &stderr)
		}
		if !strings.Contains(stderr.String(), "note: This bill uses the current file.") {
			t.Errorf("usage %s printed %q, want the note", args, &stderr)
		}
		if strings.Contains(args, "2020-11") && !strings.Contains(stderr.String(), "warning: A gateway has crashed.") {
			t.Errorf("usage %s printed %q, want the warning", args, &stderr)
		}
	}

	var stdout bytes.Buffer
	early := strings.Fields("usage --month 2020-12 --allow-incomplete --admin " + admin.URL)
	if err := app.Run(t.Context(), cli.Env{Stdout: &stdout, Stderr: io.Discard}, early); err == nil || stdout.Len() > 0 {
		t.Errorf("a month that hasn't ended by the gateway's clock: got the error %v and the output %q, want only an error", err, &stdout)
	}

	admin.Close()
	args := strings.Fields("usage --month 2020-11 --allow-incomplete --admin " + admin.URL)
	if err := app.Run(t.Context(), cli.Env{Stdout: io.Discard, Stderr: io.Discard}, args); err == nil {
		t.Error("--allow-incomplete succeeded without a gateway, want an error")
	}
}

func TestUsageCommand_StrictFailsUnlessTheSpanIsExact(t *testing.T) {
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set(usageapi.HeaderSince, "2020-11-17T00:00:00Z")
		w.Header().Set(usageapi.HeaderUntil, "2020-12-17T00:00:00Z")
		if r.URL.Query().Has("project") {
			w.Header().Set(usageapi.HeaderIncomplete, "A gateway has crashed.")
		}
		_, _ = w.Write([]byte(`[{"credits": 4711}]`))
	}))
	defer admin.Close()

	for args, want := range map[string]string{
		"--since 2020-11-17 --until 2020-12-17":                "<nil>",
		"--since 2020-11-17 --until 2020-12-17 --project acme": "usage may be missing",
		"--since 2020-11-17 --until 2020-12-18":                "usage may be missing", // by the gateway's clock, it hasn't ended
		"--since 2020-11-17T00:30 --until 2020-12-17":          "more than you asked for",
		"--since 2020-11-17 --until 2020-12-16T23:30":          "more than you asked for",
		"--since 2020-11-17 --until 2999-12-17":                "run this again at 2999-12-17 00:00:00 UTC",
		"--month this":                                         "hasn't ended",
		"--since 2020-11-17":                                   "has no end",
	} {
		var stdout bytes.Buffer
		err := app.Run(t.Context(), cli.Env{Stdout: &stdout, Stderr: io.Discard}, strings.Fields("usage --strict --csv --admin "+admin.URL+" "+args))
		if !strings.Contains(fmt.Sprint(err), want) || !strings.Contains(stdout.String(), "4711") {
			t.Errorf("usage --strict %s: got error %v, want %s and the rows either way\n%s", args, err, want, &stdout)
		}
	}
}

func TestUsageCommand_LastMonthAvoidsRebillingAcrossTimeZones(t *testing.T) {
	berlin := time.FixedZone("CET", 3600)
	newYork := time.FixedZone("EST", -5*3600)
	for now, want := range map[time.Time]string{
		time.Date(2026, 12, 1, 0, 0, 0, 0, berlin):    "November hasn't ended in UTC, the billing time zone: run this again at 2026-12-01 01:00 CET",
		time.Date(2027, 1, 1, 0, 59, 59, 0, berlin):   "run this again at 2027-01-01 01:00 CET",
		time.Date(2026, 12, 1, 1, 0, 0, 0, berlin):    "month=2026-11",
		time.Date(2026, 11, 30, 23, 0, 0, 0, berlin):  "month=2026-10",
		time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC):  "month=2026-11",
		time.Date(2026, 11, 30, 19, 0, 0, 0, newYork): "month=2026-11",
	} {
		f, err := parseUsage([]string{"--month", " Last"}, now)
		got := f.query.Encode()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("--month last at %v: got %q, want %q", now, got, want)
		}
	}
}

func TestUsageCommand_WaitsForAPeriodThatHasJustEnded(t *testing.T) {
	const never = time.Hour
	for name, c := range map[string]struct {
		args          string
		start         time.Duration // all times are relative to the end of December
		written       time.Duration // when the last gateway writes its December usage
		isRefused     bool          // true if the gateway responds with an error until then, instead of a warning
		clockLag      time.Duration // how far the gateway's clock is behind
		wantEnd       time.Duration
		wantsWarnings bool
	}{
		"a bill at midnight":         {args: "--month last", written: 5 * time.Second, isRefused: true, wantEnd: 6 * time.Second},
		"a span at midnight":         {args: "--since 1999-12-15 --until 2000-01-01", written: 5 * time.Second, wantEnd: 6 * time.Second},
		"a gateway's clock lags":     {args: "--month last", clockLag: 3 * time.Second, wantEnd: 4 * time.Second},
		"a warning that persists":    {args: "--month last", written: never, wantEnd: settlingTime, wantsWarnings: true},
		"a month that ended earlier": {args: "--month last", start: time.Minute, written: never, wantEnd: time.Minute, wantsWarnings: true},
		"this month":                 {args: "--month this", written: never, wantsWarnings: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			midnight := time.Now().UTC() // synctest's clock starts at midnight on 2000-01-01
			time.Sleep(c.start)
			f, err := parseUsage(strings.Fields(c.args), time.Now().UTC())
			if err != nil {
				t.Fatal(err)
			}

			_, header, err := f.fetchSettled(t.Context(), func(*[]usageapi.Row) (http.Header, error) {
				header := http.Header{usageapi.HeaderUntil: {time.Now().Add(-c.clockLag).Format(time.RFC3339)}}
				if time.Since(midnight) < c.written {
					if c.isRefused {
						return nil, errors.New("the bill isn't complete yet")
					}
					header.Set(usageapi.HeaderIncomplete, "A gateway hasn't written its usage yet.")
				}
				return header, nil
			})

			end := time.Since(midnight)
			if warnings := f.caveats(header); err != nil || end != c.wantEnd || (len(warnings) > 0) != c.wantsWarnings {
				t.Errorf("%s: ended after %v with %q and %v; want %v, and warnings: %v", name, end, warnings, err, c.wantEnd, c.wantsWarnings)
			}
		})
	}
}

// parseUsage returns the flags of "gateway usage" for a command line that is run at now.
func parseUsage(words []string, now time.Time) (f usageFlags, err error) {
	flags := pflag.NewFlagSet("usage", pflag.ContinueOnError)
	f.declare(flags)
	if err = flags.Parse(words); err == nil {
		err = f.finish(now)
	}
	return f, err
}
