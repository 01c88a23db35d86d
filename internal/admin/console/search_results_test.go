package console

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/records/keys"
)

func TestSearch_FindsKeysAndJobs(t *testing.T) {
	f := newFixture(t)
	f.setPolicy("projects: {" + f.project.String() + ": {name: billing}}")
	randomID := uuid.NewString()
	names := []string{"backup", randomID}
	for i := range maxFound + 1 {
		names = append(names, fmt.Sprint("daily-report-", i))
	}
	for _, name := range append(names, "report") {
		f.keys.Rows = append(f.keys.Rows, keys.Row{Project: keys.Project{ProjectID: f.project}, KeyID: name})
		f.jobs = append(f.jobs, jobs.Row{Project: f.project, Name: name, State: jobs.OK})
	}

	f.keysErr = errors.New("no connection")
	f.want("/?q=report", http.StatusOK, "Keys can't be searched right now")

	f.keysErr = nil
	f.wantOrder("/?q=Report", "<h2>Keys", "key=report", ">billing<", "key=daily-report-0", "There are 2 more",
		"<h2>Jobs", display.JobPath(f.project, "report"), display.JobPath(f.project, "daily-report-0"), "There are 2 more", "!backup")
	f.wantOrder("/?q="+randomID, "<h2>Keys", "key="+randomID)
	f.wantOrder("/held", "!<h2>Keys", "!<h2>Jobs")
}
