package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

func acquireSlot(key string, token uuid.UUID, slots int) request {
	r := acquire(key, token, 600)
	r.body = fmt.Sprintf(`{"ttl_seconds":600,"slots":%d}`, slots)
	return r
}

// untilWaiting waits until a read shows this number of waiters.
func (c *client) untilWaiting(key string, count int) {
	c.t.Helper()
	testkit.Eventually(c.t, fmt.Sprintf("%d clients wait", count), func() bool {
		return strings.Contains(c.read(key).body, fmt.Sprintf(`"waiting":%d}`, count))
	})
}

func TestSlots_RunWaitsForOne(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := start(t, settings{"GATEWAY_POLICY_FILE": unlimited(t, project)})
	c, second := g.client(t, project), uuid.New()
	c.do(acquireSlot("build", uuid.New(), 2)).granted(http.StatusCreated)
	granted := c.do(acquireSlot("build", second, 2))
	if at := granted.header.Get("Location"); at != "/locks/build.slot-2/lease" {
		t.Fatalf("the second holder's lease is at %q", at)
	}
	g.auditLines(t, granted.header.Get(requestIDHeader), 1)[0].wantMembers(t, record{"lock_key": "build.slot-2"})

	run := startRun(t, c, "build", "--slots", "2", "--", "sh", "-c", "echo $LOCK_SLOT $LOCK_KEY")
	c.untilWaiting("build.slot-1", 1)
	if list := call(t, c.locking(), "", "locks").stdout; !regexp.MustCompile(`WAITING\nbuild.slot-1 .* 1\nbuild.slot-2 .* 1\n$`).MatchString(list) {
		t.Errorf("gateway locks prints:\n%s", list)
	}
	g.wantAdmin("/projects/"+project.String()+"/locks/build.slot-1", http.StatusOK, "Waiting clients")
	c.release("build.slot-2", second).want(http.StatusNoContent, "")
	run.wantExit(0, "waiting")
	if got := run.stdout.String(); got != "2 build.slot-2\n" {
		t.Errorf("the command has printed %q", got)
	}
	c.read("build.slot-2").free()

	startRun(t, c, "build", "--slots", "2", "--every", "1h", "--", "true").wantExit(125, "each holder would run the job")
	startRun(t, c, "build", "--slots", "0", "--", "true").wantExit(125, "--slots: use 1 to 100")
}
