package e2e

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestSlots_RunWaitsForFreeSlot(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project)})
	c, second := g.Client(t, project), uuid.New()
	c.Do(harness.AcquireSlot("build", uuid.New(), 2)).Granted(http.StatusCreated)
	granted := c.Do(harness.AcquireSlot("build", second, 2))
	if at := granted.Header.Get("Location"); at != "/locks/build.slot-2/lease" {
		t.Fatalf("second holder: got Location %q, want /locks/build.slot-2/lease", at)
	}
	g.AuditLines(t, granted.Header.Get(harness.RequestIDHeader), 1)[0].WantFields(t, harness.Record{"lock_key": "build.slot-2"})

	run := fixture.StartRun(t, c, "build", "--slots", "2", "--", "sh", "-c", "echo $LOCK_SLOT $LOCK_KEY")
	c.UntilWaiting("build.slot-1", 1)
	if list := harness.Call(t, c.Environ(), "", "locks").Stdout; !regexp.MustCompile(`WAITING\nbuild.slot-1 .* 1\nbuild.slot-2 .* 1\n$`).MatchString(list) {
		t.Errorf("gateway locks: want both slots listed with one waiter, got:\n%s", list)
	}
	g.WantAdmin("/projects/"+project.String()+"/locks/build.slot-1", http.StatusOK, "Waiting clients")
	c.Release("build.slot-2", second).Want(http.StatusNoContent, "")
	run.WantExit(0, "waiting")
	if got := run.Stdout.String(); got != "2 build.slot-2\n" {
		t.Errorf("the command printed %q, want slot 2 and the key build.slot-2", got)
	}
	c.Read("build.slot-2").Free()

	fixture.StartRun(t, c, "build", "--slots", "2", "--every", "1h", "--", "true").WantExit(125, "each holder would run the job")
	fixture.StartRun(t, c, "build", "--slots", "0", "--", "true").WantExit(125, "--slots: must be 1 to 100")
}
