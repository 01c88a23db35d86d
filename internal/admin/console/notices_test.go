package console

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
)

// wantSeverities also checks what holds for all notices, and returns them.
func (f *fixture) wantSeverities(after string, want ...health.Severity) []health.Notice {
	f.t.Helper()
	body := f.do(http.MethodGet, "/notices", "").Body
	var notices []health.Notice
	if err := json.Unmarshal(body.Bytes(), &notices); err != nil || notices == nil {
		f.t.Fatalf("%s: got %s, want a JSON array", after, body)
	}

	if !slices.EqualFunc(notices, want, func(n health.Notice, s health.Severity) bool { return n.Severity == s && n.Title != "" }) {
		f.t.Errorf("%s: got %s, want notices with titles and the severities %v", after, body, want)
	}

	for _, n := range notices {
		saysWhatToDo := strings.Contains(n.Text, "docs/outages.md#") || strings.Contains(n.Text, "in the console")
		if strings.ContainsAny(n.Title+n.Text, "\n\t") || (n.Severity == health.Critical && !saysWhatToDo) {
			f.t.Errorf("%s: got %+v, want one line, with advice if it's critical", after, n)
		}
	}
	return notices
}

type recovered store.Recoveries

func (r recovered) Recoveries() store.Recoveries { return store.Recoveries(r) }

func TestNotices_AreCriticalOnlyIfAnOperatorIsNeeded(t *testing.T) {
	failedJob := func(ago time.Duration) jobs.Row {
		return jobs.Row{Name: "report", State: jobs.Failed, FailingSince: time.Now().Add(-ago), LastFailure: &jobs.Run{EndedAt: time.Now()}}
	}
	conflict := func(ago time.Duration) recovered {
		r := recovered{Count: 1, Conflicts: 1}
		r.Last.At = time.Now().Add(-ago)
		return r
	}
	runningJob := func(ago time.Duration, failures int) jobs.Row {
		first := time.Now().Add(-ago)
		last := first.Add(time.Duration(failures-1) * time.Minute)
		return jobs.Row{Name: "report", State: jobs.Running, FailingSince: first, LastFailure: &jobs.Run{StartedAt: last.Add(-time.Second), EndedAt: last}}
	}
	silentFor := func(d time.Duration) func(*fixture) {
		return func(f *fixture) {
			f.gateways = []fleet.Gateway{{Name: "b", Silent: true, Reported: time.Now().Add(-d)}}
		}
	}
	critical, warning := []health.Severity{health.Critical}, []health.Severity{health.Warning}

	for name, c := range map[string]struct {
		cause func(*fixture)
		want  []health.Severity
	}{
		"idle gateway":                {func(*fixture) {}, nil},
		"customer at its quota":       {func(f *fixture) { f.use(time.Now(), ada, usage.Refused, usage.PerMonth, 50) }, []health.Severity{health.Info}},
		"rolling upgrade":             {func(f *fixture) { f.gateways = []fleet.Gateway{{Version: "v1"}, {Version: "v2"}} }, warning},
		"warning about a file":        {func(f *fixture) { f.gateways = []fleet.Gateway{{Warnings: []string{"guards nothing"}}} }, warning},
		"silent gateway":              {silentFor(5 * time.Minute), critical},
		"gateway is long gone":        {silentFor(7 * time.Minute), warning},
		"one instance is down":        {func(f *fixture) { f.gateways = []fleet.Gateway{{Instances: []fleet.Instance{{State: "unreachable"}}}} }, warning},
		"job runs after one failure":  {func(f *fixture) { f.jobs = jobRows{runningJob(time.Hour, 1)} }, nil},
		"job runs after two failures": {func(f *fixture) { f.jobs = jobRows{runningJob(5*time.Minute, 2)} }, warning},
		"job has kept failing":        {func(f *fixture) { f.jobs = jobRows{runningJob(11*time.Minute, 2)} }, critical},
		"store is down":               {func(f *fixture) { f.store.err = errors.New("connection refused") }, critical},
		"usage can't be read":         {func(f *fixture) { f.console.Usage = unreadableUsage{f.usage} }, warning},
		"job has just failed":         {func(f *fixture) { f.jobs = jobRows{failedJob(time.Minute)} }, warning},
		"job failed long ago":         {func(f *fixture) { f.jobs = jobRows{failedJob(11 * time.Minute)} }, critical},
		"job is overdue":              {func(f *fixture) { f.jobs = jobRows{{Name: "report", State: jobs.Overdue}} }, critical},
		"recent conflict":             {func(f *fixture) { f.console.Recoverer = conflict(time.Minute) }, critical},
		"old conflict":                {func(f *fixture) { f.console.Recoverer = conflict(2 * time.Hour) }, warning},
		"many jobs have just failed": {
			func(f *fixture) { f.jobs = slices.Repeat(jobRows{failedJob(time.Minute)}, 9) }, slices.Repeat(warning, 6),
		},
		"critical job among many": {
			func(f *fixture) {
				f.jobs = append(slices.Repeat(jobRows{failedJob(time.Minute)}, 9), failedJob(time.Hour))
			},
			slices.Concat(critical, slices.Repeat(warning, 5)),
		},
	} {
		f := newFixture(t)
		c.cause(f)
		f.wantSeverities(name, c.want...)
	}
}

func TestFailingRoute_IsShownWithItsLink(t *testing.T) {
	f := newFixture(t)
	f.gateways = []fleet.Gateway{{Name: "a"}, {
		Name: "b", Warnings: []string{health.RouteFailing + ": 20 of 20", "the audit log can't be written"}, Problems: 2,
		Links: map[string]string{health.RouteFailing: "/requests?status=5xx"},
	}}

	for _, path := range []string{"/", "/notices"} {
		f.want(path, http.StatusOK, "Most requests of a route fail", "20 of 20 (at b)", "/requests?status=5xx")
	}
	f.wantOrder("/routes", "Most requests of a route fail", "!audit log can")
}
