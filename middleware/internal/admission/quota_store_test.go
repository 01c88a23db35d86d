package admission

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

func TestPermit_EnforcesRouteLimitWhenStoreIgnoresLimitLists(t *testing.T) {
	counts := &windowStore{callers: map[uuid.UUID]ratelimit.Window{}}
	a := &Admission{Store: counts}
	user := func(id string) auth.Principal {
		return auth.Principal{Kind: auth.AuthUser, UserID: id, Project: uuid.Max}
	}
	service := auth.Principal{Kind: auth.ServiceRole, Project: uuid.Max}
	scrape, search := quota.Terms{Route: "/scrape", PerMinute: 3}, quota.Terms{Route: "/search", PerMinute: 3}
	const overRoute = "The project has used all 3 requests for this minute on the route /scrape."

	// The project may send 6 requests per minute, and each user 2.
	for _, row := range []struct {
		name            string
		who             auth.Principal
		route           quota.Terms
		header, refusal string
		counted         int64 // the project's counter after the request
	}{
		{"the user's limit is tighter", user("1"), scrape, `"caller";r=1`, "", 1},
		{"the same user", user("1"), scrape, `"caller";r=0`, "", 2},
		{"a user's flood doesn't count for the route", user("1"), scrape, `"caller";r=0`, "This user", 2},
		{"a key shares the route's count", service, scrape, `"route";r=0`, "", 3},
		{"a key over the route's limit", service, scrape, `"route";r=0`, overRoute, 3},
		{"a user over the route's limit", user("2"), scrape, `"route";r=0`, overRoute, 3},
		{"that has counted for the user", user("2"), quota.Terms{}, `"caller";r=0`, "", 4},
		{"another route has its own count", service, search, `"requests";r=1`, "", 5},
		{"the project's last request", service, search, `"requests";r=0`, "", 6},
		{"the project's limit still applies", service, search, `"requests";r=0`, "The project has used all 6 requests for this minute.", 6},
	} {
		r := &request.Record{Context: t.Context(), Caller: request.Caller{Principal: row.who}, Terms: row.route}
		r.Caller.Policy.RequestsPerMinute = 6
		r.Caller.Policy.CallerRequestsPerMinute = 2
		c := requesttest.RequestFrom("192.0.2.1", r)

		if err := a.Permit(c, r); (err == nil) != (row.refusal == "") || err != nil && !strings.HasPrefix(err.Error(), row.refusal) {
			t.Errorf("%s: error %v, want %q", row.name, err, row.refusal)
		}
		if got := string(c.Response.Header.Peek("RateLimit")); got != row.header+";t=60" {
			t.Errorf("%s: RateLimit is %s, want %s;t=60", row.name, got, row.header)
		}
		if counts.project.Count != row.counted {
			t.Errorf("%s: the project has used %d requests, want %d", row.name, counts.project.Count, row.counted)
		}
	}

	if got := a.CallerRefusals.Load(); got != 1 {
		t.Errorf("counted %d per-caller refusals, want 1 for the user who exceeded their own limit", got)
	}
}
