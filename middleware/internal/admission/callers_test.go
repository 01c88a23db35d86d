package admission

import (
	"log/slog"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

// visit sends a request from the same visitor each time, in a project with the given per-caller limits.
func visit(t *testing.T, a *Admission, log *testkit.Log, perMinute, perDay int64) error {
	r := &request.Record{Event: audit.Event{Time: time.Now()}, Context: t.Context(), Log: slog.New(slog.NewTextHandler(log, nil))}
	r.Caller.Principal = auth.Principal{Kind: auth.Anon, Project: uuid.Max}
	r.Caller.Policy.CallerRequestsPerMinute = perMinute
	r.Caller.Policy.CallerRequestsPerDay = perDay
	return a.Permit(requesttest.RequestFrom("192.0.2.1", r), r)
}

func TestPermit_WarnsOnceWhenThereAreTooManyCallersToTrack(t *testing.T) {
	for name, c := range map[string]struct {
		inMinute, inDay int64 // callers that the project already has
		want            string
	}{
		"the last caller that fits": {inMinute: ratelimit.MaxCallers - 1, inDay: ratelimit.MaxDayCallers - 1},
		"too many in the minute":    {inMinute: ratelimit.MaxCallers, want: "limit=caller_requests_per_minute"},
		"too many in the day":       {inDay: ratelimit.MaxDayCallers, want: "limit=caller_requests_per_day"},
	} {
		a := &Admission{Store: &windowStore{
			project: ratelimit.Window{Start: locktest.T, Callers: c.inMinute},
			callers: map[uuid.UUID]ratelimit.Window{},
			day:     ratelimit.Day{Start: ratelimit.DayStart(locktest.T), Callers: c.inDay},
		}}

		var reported int64
		a.OnUncountedCaller = func() { reported++ }

		var log testkit.Log
		for range 3 {
			if err := visit(t, a, &log, 9, 9); err != nil {
				t.Fatal(err)
			}
		}

		if want := int64(3 * min(1, len(c.want))); a.Uncounted.Load() != want || reported != want {
			t.Errorf("%s: Uncounted is %d, and %d requests were reported to status; want %d", name, a.Uncounted.Load(), reported, want)
		}
		if c.want == "" && log.String() != "" {
			t.Errorf("%s: logged %s, want nothing", name, &log)
		}
		if c.want != "" && (log.Count("WARN") != 1 || log.Count(c.want) != 1) {
			t.Errorf("%s: logged %q, want one warning with %s", name, &log, c.want)
		}
	}
}

func TestPermit_DoesNotWarnAboutUntrackedCallersWithoutLimits(t *testing.T) {
	a := &Admission{Store: &windowStore{
		project: ratelimit.Window{Start: locktest.T, Callers: ratelimit.MaxCallers},
		callers: map[uuid.UUID]ratelimit.Window{},
		day:     ratelimit.Day{Start: ratelimit.DayStart(locktest.T), Callers: ratelimit.MaxDayCallers},
	}}

	var log testkit.Log
	if err := visit(t, a, &log, limitdef.MaxPerMinute, limitdef.MaxPerDay); err != nil {
		t.Fatal(err)
	}
	if a.Uncounted.Load() != 0 || log.String() != "" {
		t.Errorf("request from an unlimited caller: got %d uncounted requests and log %q, want neither", a.Uncounted.Load(), &log)
	}
}

func TestPermit_RecordsWhichCallerLimitRefusedInUsage(t *testing.T) {
	meter := usage.Start(usage.Config{Storage: usage.InMemory()})
	defer meter.Close(t.Context())
	a := &Admission{Store: &windowStore{callers: map[uuid.UUID]ratelimit.Window{}}, Usage: meter}

	// After the first request, one exceeds the per-minute limit, one the daily limit, and one both.
	for _, limits := range [][2]int64{{9, 9}, {1, 9}, {9, 1}, {1, 1}} {
		_ = visit(t, a, &testkit.Log{}, limits[0], limits[1])
	}
	if err := meter.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}

	want := usage.Hits{usage.CallerPerMinute: 1, usage.CallerPerDay: 2}
	for _, by := range []usage.Grouping{usage.ByProject, usage.ByDay} {
		result, err := meter.Read(t.Context(), usage.Query{By: by, Since: time.Now().Add(-time.Hour)})
		if err != nil || len(result.Rows) != 1 || result.Rows[0].Hits != want {
			t.Errorf("by %s: got %+v, %v; want the hits %v", by, result.Rows, err, want)
		}
	}
}
