package auditcmd

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// historyWith returns an admin listener that responds to every search with the given body and X-Audit-* headers.
func historyWith(body string, headers map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for name, value := range headers {
			w.Header().Set("X-Audit-"+name, value)
		}
		fmt.Fprint(w, body)
	}
}

func TestAuditCommand_AlwaysShowsTheCaller(t *testing.T) {
	events, _ := forcedRelease("build", "build", "build")
	acquire := events[0]
	acquire.KeyID = "key_" + uuid.NewString()
	acquire.Client = "192.0.2.1"
	command := auditCommandFor(t, historyWith("["+string(audit.NewEntry(acquire).Line)+"]", nil)) + "--project " + cli.ExampleProject

	s := clitest.Terminal{T: t, App: app}
	for _, width := range []int{80, 120, 160} {
		s.WantCounts(width, command, map[string]int{acquire.KeyID: 1, "PROJECT": 0})
		s.WantCounts(width, command+" --lock b* --status 2xx", map[string]int{" build ": 1, " 201 ": 1})
	}
	s.WantCounts(120, command+" --lock build --status 201 --operation acquire", map[string]int{" build ": 0, " 201 ": 0, "acquire": 0})
	s.WantCounts(0, command, map[string]int{acquire.KeyID: 1, "PROJECT": 1})
}

func TestAuditCommand_ShowsOutcomeFirstIfLostLockCannotBeExplained(t *testing.T) {
	events, archive := forcedRelease("build", "build", "build")
	failing := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("lock") {
			adminapi.Refuse(w, http.StatusServiceUnavailable, "history_unavailable", "Try again.")
			return
		}
		archive.ServeHTTP(w, r)
	})

	s := clitest.Terminal{T: t, App: app, Stdin: string(audit.NewEntry(events[2]).Line)}
	for command, advice := range map[string]string{
		auditCommandFor(t, archive) + ticketID + " -": "save the log to a file",
		auditCommandFor(t, failing) + ticketID:        "Try again",
	} {
		screen := s.Screen(200, command)
		_, below, found := strings.Cut(screen, "Refused: doesn't own the lock")
		if !found || !strings.Contains(below, advice) || strings.Count(screen, advice) != 1 {
			t.Errorf("gateway %s: want the outcome and then %q once, but got\n%s", command, advice, screen)
		}
	}
}

func TestAuditCommand_ExplainsALockPrefixThatEndsInsideAKey(t *testing.T) {
	name := mask.Name("sync:" + issuedkey.New("sk-"))
	events, archive := forcedRelease("sync:sk-orders", name, name)
	const search = "--project " + cli.ExampleProject + " --lock "
	const note = "Search for 'sync:{key_*'"

	s := clitest.Terminal{T: t, App: app}
	history := auditCommandFor(t, archive)
	files := history + fileFlagFor(t, events...)
	for _, command := range []string{history, history + "--json ", files, files + "--all "} {
		s.WantCounts(0, command+search+"sync:sk-*", map[string]int{note: 1, "sync:sk-orders": 1})
		s.WantCounts(0, command+search+"sync:sk-lockgw_Ab*", map[string]int{note: 1, "No events found": 1})
		s.WantCounts(0, command+search+"sync:{key_*", map[string]int{note: 0, name: 2})
	}
}

func TestAuditCommand_ShortensNoResultsMessageOnATerminal(t *testing.T) {
	const loss = "At least 7 events were dropped."
	lossy := auditCommandFor(t, historyWith("[]", map[string]string{"Coverage": loss, "Incomplete": loss}))

	s := clitest.Terminal{T: t, App: app}
	for command, caveat := range map[string]string{
		lossy + "import-8":   loss,
		lossy + ticketID[:8]: loss,
		lossy + "import-8" + fileFlagFor(t, ticketEvents()...): "in these files",
		auditCommandFor(t, ticketSearch()) + "import-8":        "gateway's memory",
		auditCommandFor(t, auditlog.InMemory()) + "import-8":   "gateway's memory",
	} {
		s.WantCounts(80, command, map[string]int{caveat: 1, auditlog.NoProof: 1, "Other possible causes": 0})
		s.WantCounts(0, command, map[string]int{caveat: 1, "Other possible causes": 1})
	}
}

func TestAuditCommand_DoesNotWarnAboutANewHistoryOnATerminal(t *testing.T) {
	const begins = "The history begins at 18:05 UTC."
	const start = "2026-12-17T18:05:00Z"

	for _, c := range []struct {
		width               int
		expired, incomplete string
		warnings            int
	}{
		{width: 80},
		{width: 80, expired: start, warnings: 1},
		{width: 80, incomplete: "Events were dropped.", warnings: 1},
		{width: 0, warnings: 1},
	} {
		headers := map[string]string{"Coverage": begins, "Reach": start, "Expired": c.expired, "Incomplete": c.incomplete}
		command := auditCommandFor(t, historyWith(`[{"user_id":"a"}]`, headers)) + "--user a"
		clitest.Terminal{T: t, App: app}.WantCounts(c.width, command, map[string]int{begins: 1, "warning:": c.warnings})
	}
}
