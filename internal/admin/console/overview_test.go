package console

import (
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/jobs"
)

// Usage doesn't count requests that couldn't reach the API.
func TestOverview_TilesAgreeWithTheFailureSummary(t *testing.T) {
	for _, usesLocks := range []bool{false, true} {
		f := newTrafficFixture(t)
		if usesLocks {
			f.use(time.Now(), ada, usage.LockPermitted, 0, 1)
		}
		e := forwarded(shop, "GET /a", 0)
		e.Status = http.StatusBadGateway
		f.send(92, e)

		f.wantOrder("/", "92 requests failed", "Failed in 5 minutes</a><b>92</b>", "!Failed at the API</a>")
	}
}

func TestOverview_TilesAgreeWithANoticeAboutTheAPI(t *testing.T) {
	unreachable := []fleet.Gateway{{Name: "a", Instances: []fleet.Instance{{Service: "http://api", Address: "api:80", State: "unreachable"}}}}
	failed := forwarded(shop, "GET /a", 0)
	failed.Status = http.StatusBadGateway

	f := newTrafficFixture(t)
	f.gateways = unreachable
	f.send(3, failed)
	f.wantOrder("/", "was unreachable at the last attempt", "Failed in 5 minutes</a><b>3</b>", "!Failed at the API</a>")

	// The notice can outlast the failures, or come before they're counted.
	f = newTrafficFixture(t)
	f.gateways = unreachable
	f.wantOrder("/", "was unreachable at the last attempt", "!Failed in", "!Failed at the API</a>")

	f = newTrafficFixture(t)
	f.send(3, failed)
	succeeded := forwarded(shop, "GET /a", 10)
	f.send(1, succeeded)
	f.wantOrder("/", "All is well", "Failed at the API</a>", "!Failed in")
}

func TestOverview_IsNotGreenUntilAFailedRouteSucceeds(t *testing.T) {
	const warning = "Requests may be failing"
	for name, c := range map[string]struct {
		change func(success *audit.Event)
		want   []string
	}{
		"a later success":       {func(*audit.Event) {}, []string{"All is well", "!" + warning}},
		"an earlier success":    {func(e *audit.Event) { e.Time = minutesAgo(3) }, []string{warning, "Failed in 5 minutes</a><b>9<", "!All is well"}},
		"another route":         {func(e *audit.Event) { e.Route = "/other" }, []string{warning, "!All is well"}},
		"a preflight":           {func(e *audit.Event) { e.Method = http.MethodOptions }, []string{warning, "!All is well"}},
		"the gateway's refusal": {func(e *audit.Event) { e.Status = http.StatusUnauthorized }, []string{warning, "!All is well"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newTrafficFixture(t)
			failed := forwarded(shop, "GET /a", 10)
			failed.Status = http.StatusBadGateway
			failed.Time = minutesAgo(2)
			f.send(9, failed)

			success := forwarded(shop, "GET /b", 10)
			c.change(&success)
			f.send(1, success)

			f.wantOrder("/", c.want...)
			if sentence := f.console.Failures.Summary(t.Context()).Sentence; sentence != "" {
				t.Errorf("after nine failures, gateway status would print %q, want nothing", sentence)
			}
		})
	}
}

func TestOverview_NamesTheRouteThatHasNotRecovered(t *testing.T) {
	f := newTrafficFixture(t)
	failedAt := map[string]time.Time{"/older": minutesAgo(4), "/rare": minutesAgo(3), "/recovered": minutesAgo(2)}
	for route, at := range failedAt {
		f.log(audit.Event{RequestID: "on" + route, Time: at, Operation: audit.Forward, Method: "GET", Path: route, Route: route, Status: 500})
	}
	f.log(audit.Event{Time: minutesAgo(1), Operation: audit.Forward, Method: "GET", Path: "/recovered", Route: "/recovered", Status: 200})

	f.wantOrder("/", "Requests may be failing", "A request to /rare failed at", failedAt["/rare"].UTC().Format(time.TimeOnly))
}

// A phone shows only the first three notices.
func TestOverview_PutsTheAPIBeforeJobs(t *testing.T) {
	for name, failingFor := range map[string]time.Duration{"warnings": time.Minute, "critical": time.Hour} {
		t.Run(name, func(t *testing.T) {
			f := newTrafficFixture(t)
			f.gateways = []fleet.Gateway{{Name: "a", Instances: []fleet.Instance{{Service: "http://api", Address: "api:80", State: "unreachable"}}}}
			for _, job := range []string{"backup", "invoices", "report"} {
				failure := &jobs.Run{EndedAt: time.Now().Add(-failingFor)}
				f.jobs = append(f.jobs, jobs.Row{Project: shop, Name: job, State: jobs.Failed, LastFailure: failure, FailingSince: failure.EndedAt})
			}
			failed := forwarded(shop, "GET /a", 0)
			failed.Status = http.StatusBadGateway
			f.send(10, failed)
			f.wantOrder("/", "<main", "was unreachable at the last attempt", "backup of", "invoices of", "report of")

			f.store.err = http.ErrServerClosed
			f.wantOrder("/", "<main", "The store is unavailable", "was unreachable at the last attempt", "backup of")
		})
	}
}

func TestProject_SaysThatUnreachedRequestsAreLeftOut(t *testing.T) {
	const note = "leave out requests that couldn't reach the API"
	f := newTrafficFixture(t)
	f.use(time.Now(), ada, usage.Admitted, 0, 1)
	failed := forwarded(f.project, "GET /a", 0)
	failed.Status = http.StatusBadGateway
	f.send(65, failed)

	for _, path := range []string{projectPath(f.project), "/projects"} {
		f.wantOrder(path, note, "Failed at the API")
		f.wantRows(f.click(path, "View all 5xx responses"), "GET /a 65", "(total) 65")
	}

	f.console.AuditForwarded = func() string { return "" } // a gateway that serves only locks
	f.wantOrder(projectPath(f.project), "!"+note)
}
