package console

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware"
)

func TestFree_ConfirmsALeaseThatWasAlreadyFreed(t *testing.T) {
	f := newFixture(t)
	first := uuid.NewString()
	f.log(audit.Event{RequestID: first, Time: time.Now(), Operation: "force_release", LockKey: "report", Status: 204, FencingToken: 7, KeyID: "key_1"})
	f.acquire("report", "cron-2")
	page := lockPath(f.project, "report")
	changed := &middleware.ErrorResponse{Status: http.StatusPreconditionFailed, Code: protocol.CodeLockChanged}

	for _, c := range []struct {
		name, fence  string
		refusal      error
		wantLocation string
	}{
		{name: "the same lease", fence: "7", refusal: changed, wantLocation: page + "?freed=" + first},
		{name: "a lease that nobody freed", fence: "6", refusal: changed},
		{name: "a wrong key", fence: "7", refusal: &middleware.ErrorResponse{Status: http.StatusUnauthorized, Code: protocol.CodeUnauthorized, Text: "Not accepted."}},
	} {
		f.freeErr = c.refusal
		response := f.do(http.MethodPost, page+"/free", "credential=sk-1&fencing_token="+c.fence)
		if got := response.Header().Get("Location"); got != c.wantLocation {
			t.Errorf("freeing with %s: got status %d and Location %q, want Location %q", c.name, response.Code, got, c.wantLocation)
		}
	}
	f.wantOrder(page+"?freed="+first, "The lease was freed", "The lease below is a new one", "cron-2")
}

func TestFree_LeadsBackToTheLockAfterARefusal(t *testing.T) {
	f := newFixture(t)
	page := lockPath(f.project, "a:b")
	f.freeErr = &middleware.ErrorResponse{Status: http.StatusForbidden, Code: protocol.CodeForbidden, Text: "This project is suspended. Contact the API provider if you need access."}

	body := f.do(http.MethodPost, page+"/free", "credential=sk-1&fencing_token=1").Body.String()
	if !strings.Contains(body, "This project is suspended.</p>") {
		t.Errorf("the refusal should end with its reason, without the advice for clients:\n%s", body)
	}
	if got := f.do(http.MethodGet, page+"/free", "").Header().Get("Location"); got != page {
		t.Errorf("opening the form's address leads to %q, want %q", got, page)
	}
}
