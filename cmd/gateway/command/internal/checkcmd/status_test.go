package checkcmd

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
)

func TestStatus_FailsOnlyForCriticalNoticesOrWithoutAGateway(t *testing.T) {
	admin := func(status int, body string) string {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if strings.Contains(body, "route") {
				w.Header().Set(adminapi.HeaderForwards, "true")
			}
			w.WriteHeader(status)
			_, _ = io.WriteString(w, body)
		}))
		t.Cleanup(server.Close)
		return " --admin " + server.URL
	}
	routeWarning := admin(http.StatusOK, `[{"severity":"warning","title":"A route"}]`)
	healthy := admin(http.StatusOK, `[]`)
	nonCritical := admin(http.StatusOK, `[{"severity":"warning","title":"Versions differ"},{"severity":"info","title":"At a limit"}]`)
	broken := admin(http.StatusOK, `[{"severity":"critical","title":"A job has failed","text":"\u001b[2J"}]`)
	detailed := admin(http.StatusOK, `[{"severity":"critical","code":"c","title":"Down","text":"all","cause":"a\nb","meanwhile":"Locks work.","advice":"Wait."}]`)
	down := admin(http.StatusBadGateway, "")

	for _, c := range []struct {
		args  string
		fails bool
		want  string // substring of the output, or empty for no output
	}{
		{healthy, false, "All is well."},
		{routeWarning, false, "A route\nTo see which endpoints are slow or failing, and for whom: gateway traffic\n"},
		{"--json" + healthy, false, "[]"},
		{nonCritical, false, "warning   Versions differ\ninfo      At a limit\n"},
		{"--quiet" + nonCritical, false, ""},
		{"--quiet" + broken, true, "critical  A job has failed\n          ?[2J\n"},
		{detailed, true, "critical  Down\n          Cause:      a; b\n          Meanwhile:  Locks work.\n          To do:      Wait.\n"},
		{"--json" + detailed, true, `"code":"c"`},
		{"--quiet" + down + healthy, false, ""},
		{down + healthy, false, "warning: 127.0.0.1"},
		{"--quiet" + down + down, true, "no gateway responded"},
	} {
		var out strings.Builder
		err := app.Run(t.Context(), cli.Env{Stdout: &out, Stderr: &out}, strings.Fields("status "+c.args))
		if _, isCode := errors.AsType[cli.ExitCode](err); err != nil && !isCode {
			out.WriteString(err.Error())
		}

		if got := out.String(); (err != nil) != c.fails || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("status %s: got %q and the error %v; want %q, and failure: %v", c.args, got, err, c.want, c.fails)
		}
	}
}

func TestStatus_MentionsFailedRequestsUnlessJSONOrQuiet(t *testing.T) {
	for _, c := range []struct {
		flags, failures string // failures is the response body of /failures
		want            string
		reads           int64
	}{
		{"", `{"text":"12 were GET /\u001b[2J."}`, "No gateway reports an ongoing problem.\n12 were GET /?[2J.\n", 1},
		{"", `{"text":""}`, "All is well.\n", 1},
		{"", "not JSON", "All is well.\n", 1},
		{"--json", `{"text":"Some failed."}`, "[]\n", 0},
		{"--quiet", `{"text":"Some failed."}`, "", 0},
	} {
		var reads atomic.Int64
		mux := http.NewServeMux()
		mux.HandleFunc("/notices", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "[]") })
		mux.HandleFunc("/failures", func(w http.ResponseWriter, _ *http.Request) {
			reads.Add(1)
			_, _ = io.WriteString(w, c.failures)
		})
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)

		var out strings.Builder
		err := app.Run(t.Context(), cli.Env{Stdout: &out, Stderr: &out}, strings.Fields("status "+c.flags+" --admin "+server.URL))
		if err != nil || out.String() != c.want || reads.Load() != c.reads {
			t.Errorf("status %s with %s: got %q, the error %v and %d reads; want %q and %d", c.flags, c.failures, &out, err, reads.Load(), c.want, c.reads)
		}
	}
}

func TestStatus_ReportsOnlyTheCauseOfAFailure(t *testing.T) {
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer admin.Close()

	s := clitest.Terminal{T: t, App: app}
	address := " --admin " + admin.URL
	s.WantCounts(0, "status"+address, map[string]int{"password is missing": 1, "no gateway": 0, "version": 0})
	s.WantCounts(0, "status"+address+address, map[string]int{"password is missing": 2, "version": 0})
}
