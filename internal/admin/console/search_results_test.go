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

func TestSearch_FirstSaysWhatCouldNotBeSearched(t *testing.T) {
	for name, c := range map[string]struct {
		fail func(*fixture)
		want string
	}{
		"the store":   {func(f *fixture) { f.store.err = http.ErrServerClosed }, "held locks"},
		"the keys":    {func(f *fixture) { f.keysErr = http.ErrServerClosed }, "keys"},
		"the history": {func(f *fixture) { _ = f.history.Close() }, "recorded requests"},
		"two sources": {func(f *fixture) { f.store.err, f.keysErr = http.ErrServerClosed, http.ErrServerClosed }, "keys or held locks"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.jobs = jobRows{{Project: f.project, Name: "backup", State: jobs.OK}}
			c.fail(f)

			notice := "Couldn't search " + c.want + "</b>"
			f.wantOrder("/?q=report", notice, "!No match found")
			f.wantOrder("/?q=back", notice, "<h2>Jobs")
		})
	}
}

func TestSearch_FindsARemovedCustomer(t *testing.T) {
	f := newFixture(t)
	f.register("{}", `{"name":"acme"}`)
	f.succeeds(f.console.Registry.Remove(t.Context(), signup, f.project))

	f.wantOrder("/?q=acm", "Projects", "<b>acme</b>", "removed", "!No match found")
	for _, text := range []string{"acme", f.project.String()} {
		if got, want := f.do(http.MethodGet, "/?q="+text, "").Header().Get("Location"), "/projects/"+f.project.String(); got != want {
			t.Errorf("searching for %s leads to %q, want %q", text, got, want)
		}
	}
}
