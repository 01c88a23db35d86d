package auditcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// forcedRelease returns events for an acquire, a force release and a refused renewal. Event i has the lock name names[i].
func forcedRelease(names ...string) ([]audit.Event, *auditlog.Archive) {
	events := []audit.Event{
		{RequestID: uuid.NewString(), Operation: "acquire", Status: 201, Owner: "o", FencingToken: 1, ExpiresAt: "2026-12-17T03:00:00.000Z"},
		{RequestID: uuid.NewString(), Operation: "force_release", Status: 204, KeyID: "night\x1bshift", FencingToken: 1, ExpiresAt: "2026-12-17T03:00:00.000Z"},
		{RequestID: ticketID, Operation: "renew", Status: 409, Owner: "o", Code: "lock_ownership_lost"},
	}
	archive := auditlog.InMemory()
	for i := range events {
		events[i].Time = time.Date(2026, 12, 17, 2, i, 0, 0, time.UTC)
		events[i].ProjectID = cli.ExampleProject
		events[i].LockKey = names[i]
		archive.Add(audit.NewEntry(events[i]))
	}
	return events, archive
}

func TestAuditCommand_SaysHowALeaseEnded(t *testing.T) {
	events, archive := forcedRelease("build", "build", "build")
	withPassword := strings.Replace(auditCommandFor(t, archive), "//", "//admin:sesame@", 1)

	s := clitest.Terminal{T: t, App: app}
	for _, command := range []string{withPassword, "audit" + fileFlagFor(t, events...)} {
		// None of these sources includes other gateways' events, so the command warns that some may be missing.
		out := s.Succeeds(command+ticketID, "force-released at 02:01:00 by the key night?shift", "may be missing")
		if strings.Contains(out, "sesame") {
			t.Errorf("%s prints the password:\n%s", command, out)
		}

		_, timeline, _ := strings.Cut(out, "The lock's timeline: gateway ")
		s.Succeeds(timeline, events[0].RequestID, events[1].RequestID, ticketID)

		for _, format := range []string{" --json", " --csv"} {
			if got := s.Run(strings.Fields(command + ticketID + format)...); strings.Contains(got.Stdout+got.Stderr, "timeline") {
				t.Errorf("%s%s: want only the event, but got\n%s", command, format, got)
			}
		}
	}
}

func TestAuditCommand_FindsMaskedAndUnmaskedLockNames(t *testing.T) {
	name := "sync:" + issuedkey.New("sk-")
	events, archive := forcedRelease(name, name, mask.Name(name)) // the first two are unmasked, as 0.16.0 recorded them

	s := clitest.Terminal{T: t, App: app}
	for _, command := range []string{auditCommandFor(t, archive), "audit" + fileFlagFor(t, events...)} {
		out := s.Succeeds(command+ticketID, "force-released at 02:01:00")
		for _, lock := range []string{name, mask.Name(name), name + "*", mask.Name(name) + "*"} {
			out += s.Succeeds(command+"--project "+cli.ExampleProject+" --lock "+lock, events[0].RequestID, ticketID)
		}
		if strings.Contains(out, issuedkey.Marker) {
			t.Errorf("%s prints the key:\n%s", command, out)
		}
	}
}
