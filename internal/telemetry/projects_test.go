package telemetry

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus/testutil"
)

func TestLeases_ExportsOnlyTopProjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, greedy := NewLeases(), uuid.New()
		want := func(series int, text string) {
			t.Helper()
			if n := testutil.CollectAndCount(l); n != series {
				t.Errorf("collecting: got %d series, want %d", n, series)
			}
			if err := testutil.CollectAndCompare(l, strings.NewReader(text)); text != "" && err != nil {
				t.Error(err)
			}
		}
		l.Set(greedy, "billing", 1)
		l.Set(greedy, "billing", 2)
		want(1, `
			# HELP gateway_project_leases Leases held by a project as of its last request to this gateway for a new lease, by project name or id. Exported only for the projects with the most leases.
			# TYPE gateway_project_leases gauge
			gateway_project_leases{project="billing"} 2
		`)
		for range 2 * topProjects {
			l.Set(uuid.New(), "billing", 1) // the name is taken
		}
		want(topProjects, "")
		for range topProjects {
			l.Set(uuid.New(), "", 3)
		}
		want(topProjects, "")
		if _, shown := l.top[greedy]; shown {
			t.Error("a project with few leases is still shown")
		}
		time.Sleep(l.age + 1)
		want(0, "")
	})
}
