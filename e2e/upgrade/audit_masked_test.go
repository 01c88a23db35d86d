package upgrade

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// If two releases masked a name differently, an upgrade would split that lock's history in two.
func TestAudit_SharesMaskedNamesWithThePreviousRelease(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)
	f.Gateways = [2]*harness.Gateway{previous, current}
	customer := f.SignUp("acme")

	t.Run("previous writes", func(t *testing.T) { checkMaskedLockEvents(t, customer, previous, current) })
	t.Run("current writes", func(t *testing.T) { checkMaskedLockEvents(t, customer, current, previous) })
}

// checkMaskedLockEvents sends the writer gateway a stale fenced request for a lock whose name contains the customer's
// key. The reader gateway must find the events by the raw or masked name, and explain the refusal without revealing the key.
func checkMaskedLockEvents(t *testing.T, customer fixture.Customer, writer, reader *harness.Gateway) {
	name, masked := "sync:"+customer.Key, "sync:{"+customer.KeyID+"}"
	project, owner := uuid.New(), uuid.New()
	c := writer.Client(t, project)

	held := c.Acquire(name, owner, 600).Granted(http.StatusCreated)
	c.Release(name, owner).Want(http.StatusNoContent, "")
	fenced := harness.Get("/page").With("X-Volcano-Fence", fmt.Sprintf("%s=%d", name, held.Token))
	id := c.Do(fenced).Want(http.StatusPreconditionFailed, "lease_ended").Header.Get(harness.RequestIDHeader)

	reader.UntilAdmin(t, "/audit?request_id="+id, fmt.Sprintf(`"reason":"the request sent %d"`, held.Token))
	for _, form := range []string{name, masked} {
		query := url.Values{"project": {project.String()}, "lock": {form}, "operation": {"release"}}
		reader.UntilAdmin(t, "/audit?"+query.Encode(), `"lock_key":"`+masked+`"`)
	}

	out, err := harness.CommandOf(t, reader.Program, harness.Settings{}, "audit", id, "--admin", reader.AdminURL).CombinedOutput()
	got, want := string(out), []string{masked, "released the lease"}
	if err != nil || !fixture.ContainsAll(got, want) || strings.Contains(got, customer.Key) {
		t.Errorf("gateway audit %s: got %q, %v; want %q and no key", id, got, err, want)
	}
}
