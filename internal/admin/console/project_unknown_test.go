package console

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/quota/usage"
)

func TestProject_SaysWhenNothingIsKnownAboutIt(t *testing.T) {
	const notice = "Nothing is known about this project"
	f := newFixture(t)
	for range 2 { // looking at the page must not make the project known
		f.wantOrder(projectPath(f.project), notice)
	}

	for name, prepare := range map[string]func(*fixture){
		"in the policy":   func(f *fixture) { f.setPolicy("projects: {" + f.project.String() + ": {}}") },
		"holds a lock":    func(f *fixture) { f.acquire("report", "cron-1") },
		"has usage":       func(f *fixture) { f.use(time.Now(), ada, usage.Admitted, 0, 1) },
		"has an event":    func(f *fixture) { f.log(audit.Event{Time: time.Now(), Operation: audit.Forward, Status: 200}) },
		"store is down":   func(f *fixture) { f.store.err = errors.New("connection refused") },
		"history is down": func(f *fixture) { _ = f.history.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			prepare(f)
			f.wantOrder(projectPath(f.project), "Limits", "!"+notice)
		})
	}
}

// Queries use the nil UUID for "all projects".
func TestProject_NothingIsKnownAboutTheNilUUID(t *testing.T) {
	f := newFixture(t)
	f.use(time.Now(), ada, usage.Admitted, 0, 1)

	searched := f.do(http.MethodGet, "/?q="+uuid.Nil.String(), "").Header().Get("Location")
	for _, path := range []string{projectPath(uuid.Nil), display.JobPath(uuid.Nil, "report"), lockPath(uuid.Nil, "report"), searched} {
		f.wantOrder(path, "Nothing is known about this project", "!"+ada.ID+"<")
	}
}
