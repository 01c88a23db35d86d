package console

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// use adds requests to the usage of the fixture's project.
func (f *fixture) use(at time.Time, caller usage.Caller, outcome usage.Outcome, limit usage.Limit, requests int) {
	f.t.Helper()
	for range requests {
		f.usage.Add(usage.Request{Time: at, Project: f.project, Caller: caller, Outcome: outcome, Limit: limit})
	}
	if err := f.usage.Flush(f.t.Context()); err != nil {
		f.t.Fatal(err)
	}
}

// wantOrder fails the test unless the page contains texts in order. A text prefixed with "!" must not appear at all.
func (f *fixture) wantOrder(path string, texts ...string) {
	f.t.Helper()
	page := html.UnescapeString(f.do(http.MethodGet, path, "").Body.String())
	rest := page
	for _, text := range texts {
		if unwanted, ok := strings.CutPrefix(text, "!"); ok {
			if strings.Contains(page, unwanted) {
				f.t.Errorf("%s contains %q, want it absent", path, unwanted)
			}
			continue
		}
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			f.t.Fatalf("%s doesn't contain %q in the expected order:\n%s", path, text, page)
		}
	}
}

var (
	ada = usage.Caller{Kind: "user", ID: "ada"}
	bob = usage.Caller{Kind: "user", ID: "bob"}
)

func TestProject_ShowsUsageAndTheLimitThatWasHit(t *testing.T) {
	f := newFixture(t)
	f.setPolicy("default: {requests_per_minute: 100, requests_per_day: 4000}")
	f.useEditablePolicyFile()
	yesterday := dayOf(time.Now().Add(-day)).Start
	quiet, busy := hourOf(yesterday.Add(9*time.Hour)), hourOf(yesterday.Add(14*time.Hour))
	f.use(quiet.Start, bob, usage.Admitted, 0, 100)
	f.use(busy.Start, ada, usage.Admitted, 0, 900)
	f.use(busy.Start, usage.Caller{Kind: "key", ID: "cron"}, usage.LockPermitted, 0, 1000) // lock requests have a separate quota
	f.use(busy.Start, bob, usage.Refused, usage.PerMinute, 7)
	f.log(audit.Event{RequestID: uuid.NewString(), Time: busy.Start, Operation: audit.Forward, Status: 429, Limit: "requests_per_minute"})
	project := projectPath(f.project)

	f.wantOrder(project, "Yesterday<b>1,000 ", "25% of 4,000", "7 over a limit", "Limit hits by hour", periodPath(f.project, busy), "requests_per_minute")
	f.wantOrder(project+"?period="+busy.ID, "Callers on "+busy.Name, ">ada<", ">bob<",
		"<code>requests_per_minute</code> was hit</b>: 7 refused", "The current limit is 100 (default)", "ada sent 100%", "    requests_per_minute: 200", "!locks_per_minute: 1200")
	f.wantOrder(project+"?period="+quiet.ID, ">bob<", "!>ada<", "!was hit")
	f.want(project+"?period=14:00", http.StatusNotFound, "an hour, like")
}

func TestProject_ShowsItsLatestErrors(t *testing.T) {
	f := newFixture(t)
	for path, status := range map[string]int{"/fine": 200, "/broken": 502, "/refused": 429} {
		f.log(audit.Event{RequestID: uuid.NewString(), Time: time.Now(), Operation: audit.Forward, Method: "GET", Path: path, Status: status})
	}
	var held []*audit.Entry // lock_held refusals must not push real errors off the list
	for range 30 * maxErrors {
		held = append(held, audit.NewEntry(audit.Event{
			RequestID: uuid.NewString(), Time: time.Now(), ProjectID: f.project.String(), Operation: "acquire", LockKey: "a", Status: 409, Code: protocol.CodeLockHeld,
		}))
	}
	historytest.Append(t, f.history, held...)
	f.want(projectPath(f.project), http.StatusOK, "/broken", "/refused")
	f.wantOrder(projectPath(f.project), "!/fine")
}

func TestProjects_LinkToCSVForSelectedPeriod(t *testing.T) {
	f := newFixture(t)
	last := usage.Month.At(time.Now()).Start().AddDate(0, -1, 0).Format("2006-01")
	f.want("/projects?period=last-month", http.StatusOK, `href="/usage?month=`+last+`&format=csv"`, "gateway usage --month "+last+" --csv")
	f.want("/projects?period=yesterday", http.StatusOK, `href="/usage?since=`, "gateway usage --since")
}

func TestProjects_AreOrderedByUseAndFoundByName(t *testing.T) {
	f := newFixture(t)
	text := "projects:\n"
	for i := range pageProjects + 3 {
		f.project = uuid.UUID{byte(i + 1), 6: 0x40, 8: 0x80}
		text += fmt.Sprintf("  %s: {name: Shop-%d.}\n", f.project, i)
		f.use(time.Now(), ada, usage.Admitted, 0, 10*i)
		if i == 2 {
			f.use(time.Now(), ada, usage.Refused, usage.PerDay, 1)
		}
	}
	f.setPolicy(text)
	f.wantOrder("/projects", "Shop-52.", "Shop-51.", "Shop-3.", "from=50", "53 projects", "!Shop-2.")
	f.wantOrder("/projects?from=50", "Shop-2.", "Shop-1.", "Shop-0.", "!Next page")
	f.wantOrder("/projects?sort=limited", "Shop-2.", "Shop-52.")
	f.wantOrder("/projects?name=shop-1", "Shop-19.", "Shop-1.", "11 projects")
	f.wantOrder("/?q=shop-52", projectPath(f.project))
	f.wantOrder("/", "Shop-2. has hit requests_per_day", "Forwarded in 24 hours</a><b>13,780<", "!All is well")
	f.want("/projects?period=week", http.StatusNotFound, "The period must be today")
}

type unreadableUsage struct{ *usage.Meter }

func (unreadableUsage) Read(context.Context, usage.Query) (usage.Result, error) {
	return usage.Result{}, errors.New("connection refused")
}

func TestPages_ShowNoTotalsWhileUsageIsUnreadable(t *testing.T) {
	f := newFixture(t)
	f.acquire("report", "cron-1")
	f.console.Usage = unreadableUsage{f.usage}
	for _, path := range []string{"/", "/projects", projectPath(f.project)} {
		f.wantOrder(path, "Usage couldn't be loaded", "connection refused", "!0 failed", `!data-label="forwarded"`, "!All is well")
	}
}

func TestChart_KeepsBarsAndLimitInView(t *testing.T) {
	columns := []Column{{Values: []int64{950, 1}}, {Values: []int64{0, 0}}}
	chart := newChart("", trafficSeries, columns, 1100, "limit")
	if small := chart.Bars[0].Parts[1]; chart.Grid[0].Text != "1.2k" || small.Height != minPartHeight || small.Y < chart.Limit.Y || chart.Limit.Y <= 0 {
		t.Errorf("chart with a nearby limit: got %+v and limit %+v, want a 1.2k scale with the smallest bar and the limit visible", chart, chart.Limit)
	}
	if far := newChart("", trafficSeries, columns, 1e6, "limit"); far.Limit != nil || far.Note != "limit: 1,000,000 (off the chart)" {
		t.Errorf("chart with a distant limit: got %+v, want a note instead of a limit line", far)
	}
}

func TestUsage_ShowsWhichPerCallerLimitWasHit(t *testing.T) {
	f := newFixture(t)
	f.setPolicy("default: {caller_requests_per_minute: 5, caller_requests_per_day: 9}")
	f.use(time.Now(), ada, usage.Refused, usage.CallerPerDay, 1)

	f.wantOrder("/", "has hit caller_requests_per_day<")
	f.wantOrder(projectPath(f.project), "Limit hits by hour", "<code>caller_requests_per_day</code>", "<h2>Limits", "can send 9 requests per day")
}
