package admission

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

// windowStore counts the requests of one project, in a minute that never ends.
type windowStore struct {
	store.Store
	project ratelimit.Window
	callers map[uuid.UUID]ratelimit.Window
	day     ratelimit.Day // daily counter, for tests with only one caller
}

func (s *windowStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	w, result := ratelimit.TakeCaller(ratelimit.Windows{Project: s.project, Caller: s.callers[charge.Caller], Day: s.day}, charge, false, locktest.T)
	s.day = w.Day
	s.project, s.callers[charge.Caller] = w.Project, w.Caller
	return store.Decision{At: locktest.T, Quota: result}, nil
}

func TestPermit_LimitsEachCaller(t *testing.T) {
	a := &Admission{Store: &windowStore{callers: map[uuid.UUID]ratelimit.Window{}}}
	if err := a.Trusted.UnmarshalText([]byte("10.0.0.0/8")); err != nil {
		t.Fatal(err)
	}
	user := func(id string) auth.Principal { return auth.Principal{Kind: auth.AuthUser, UserID: id} }
	anon, service := auth.Principal{Kind: auth.Anon, UserID: "shared"}, auth.Principal{Kind: auth.ServiceRole}
	const callerFull, overCaller = `"caller";r=0;t=60`, "This user or IP address has used its 1 request "
	for _, row := range []struct {
		name            string
		who             auth.Principal
		from            string
		limit           int64 // the project's per-minute limit
		header, refusal string
	}{
		{"user", user("1"), "192.0.2.1", 100, callerFull, ""},
		{"same user elsewhere", user("1"), "192.0.2.2", 100, callerFull, overCaller},
		{"another user", user("2"), "192.0.2.1", 100, callerFull, ""},
		{"same id at another issuer", auth.Principal{Kind: auth.Guest, UserID: "1", Issuer: "b"}, "192.0.2.1", 100, callerFull, ""},
		{"anon key", anon, "192.0.2.1", 100, callerFull, ""},
		{"user without an id", user(""), "192.0.2.1", 100, callerFull, overCaller},
		{"untrusted proxy", anon, "192.0.2.1 192.0.2.9", 100, callerFull, overCaller},
		{"trusted proxy", anon, "10.0.0.1 192.0.2.1", 100, callerFull, overCaller},
		{"IPv6", anon, "2001:db8::1", 100, callerFull, ""},
		{"same IPv6 network", anon, "2001:db8::2", 100, callerFull, overCaller},
		{"service key", service, "192.0.2.1", 100, `"requests";r=94;t=60`, ""},
		{"project over its limit", user("3"), "192.0.2.1", 5, `"requests";r=0;t=60`, "The project has used all 5 "},
		{"project without a limit", user("3"), "192.0.2.1", ratelimit.Unlimited, callerFull, ""},
		{"service key without a limit", service, "192.0.2.1", ratelimit.Unlimited, "", ""},
	} {
		r := &request.Record{Context: t.Context(), Caller: request.Caller{Principal: row.who}}
		r.Caller.Project, r.Caller.Policy.RequestsPerMinute, r.Caller.Policy.CallerRequestsPerMinute = uuid.Max, row.limit, 1
		c := requesttest.RequestFrom(row.from, r)
		if err := a.Permit(c, r); (err == nil) != (row.refusal == "") || err != nil && !strings.HasPrefix(err.Error(), row.refusal) {
			t.Errorf("%s: error %v, want %q", row.name, err, row.refusal)
		}
		if got := string(c.Response.Header.Peek("RateLimit")); got != row.header {
			t.Errorf("%s: RateLimit is %s, want %s", row.name, got, row.header)
		}
	}
	if got := a.CallerRefusals.Load(); got != 5 {
		t.Errorf("counted %d per-caller refusals, want 5", got)
	}
}

func TestPermit_EnforcesPerCallerDailyLimit(t *testing.T) {
	a := &Admission{Store: &windowStore{callers: map[uuid.UUID]ratelimit.Window{}}}
	midnight := ratelimit.DayStart(locktest.T).Unix() + 86400
	untilMidnight := midnight - locktest.T.Unix()
	day := func(limit, remaining int) string {
		return fmt.Sprintf(`"caller-day";q=%d;w=86400 "caller-day";r=%d;t=%d %d`, limit, remaining, untilMidnight, midnight)
	}
	minute := func(limit, remaining int) string {
		return fmt.Sprintf(`"caller";q=%d;w=60 "caller";r=%d;t=60 %d`, limit, remaining, locktest.T.Unix()+60)
	}
	const overDay, overMinute = "This user or IP address has used all 3 requests for today (UTC).", "This user or IP address has used its 1 request for this minute."

	for _, row := range []struct {
		name              string
		kind              auth.Kind
		unbilled          bool
		perMinute, perDay int64
		headers, refusal  string
		retryAfter        int64
	}{
		{name: "only a limit per day", kind: auth.Anon, perDay: 3, headers: day(3, 2)},
		{name: "the minute is tighter", kind: auth.Anon, perMinute: 1, perDay: 3, headers: minute(1, 0)},
		{name: "over the minute", kind: auth.Anon, perMinute: 1, perDay: 3, headers: minute(1, 0), refusal: overMinute, retryAfter: 60},
		{name: "the day is tighter", kind: auth.Anon, perMinute: 9, perDay: 3, headers: day(3, 0)},
		{name: "over the day", kind: auth.Anon, perMinute: 9, perDay: 3, headers: day(3, 0), refusal: overDay, retryAfter: untilMidnight},
		{name: "over both", kind: auth.Anon, perMinute: 1, perDay: 3, headers: day(3, 0), refusal: overDay, retryAfter: untilMidnight},
		{name: "a route that isn't billable", kind: auth.Anon, unbilled: true, perMinute: 9, perDay: 3, headers: minute(9, 6)},
		{name: "a service key", kind: auth.ServiceRole, perDay: 3, headers: "  "},
		{name: "neither has counted for the day", kind: auth.Anon, perDay: 5, headers: day(5, 1)},
	} {
		r := &request.Record{Context: t.Context(), Caller: request.Caller{Principal: auth.Principal{Kind: row.kind, Project: uuid.Max}}, Terms: quota.Terms{Unbilled: row.unbilled}}
		r.Caller.Policy.CallerRequestsPerMinute = row.perMinute
		r.Caller.Policy.CallerRequestsPerDay = row.perDay
		c := requesttest.RequestFrom("192.0.2.1", r)

		errorResponse, refused := errors.AsType[*request.ErrorResponse](a.Permit(c, r))
		if !refused {
			errorResponse = &request.ErrorResponse{}
		}
		if errorResponse.Text != row.refusal || errorResponse.RetryAfter != row.retryAfter {
			t.Errorf("%s: %q with Retry-After %d, want %q with %d", row.name, errorResponse.Text, errorResponse.RetryAfter, row.refusal, row.retryAfter)
		}

		header := c.Response.Header.Peek
		if got := fmt.Sprintf("%s %s %s", header("RateLimit-Policy"), header("RateLimit"), header("X-RateLimit-Reset")); got != row.headers {
			t.Errorf("%s: the headers are %s, want %s", row.name, got, row.headers)
		}
	}
}

func TestAdmit_AuditsTheRefusedOrigin(t *testing.T) {
	p, err := policy.Parse("p", []byte("routes: {/: {auth: off, cors: {origins: 'https://a.example'}}}"))
	if err != nil {
		t.Fatal(err)
	}

	const token = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2lnbmF0dXJl"
	for origin, want := range map[string]string{
		"https://b.example":       `"https://b.example" `,
		"https://\xff\"":          `"https://\xff\"" `,
		"https://" + token:        `"https://[token]" `,
		strings.Repeat("a", 5000): `aaa…" `,
	} {
		r := &request.Record{Context: t.Context()}
		c := requesttest.RequestFrom("192.0.2.1", r)
		c.Request.Header.SetMethod("OPTIONS")
		c.Request.Header.Set("Origin", origin)
		c.Request.Header.Set("Access-Control-Request-Method", "PUT")

		request.WriteErrorResponse(c, request.ToErrorResponse(new(Admission).Admit(c, r, p.Routes()[0])))
		if got := r.MainEvent().Reason; !strings.Contains(got, want) {
			t.Errorf("a preflight from %.50q has the reason %.400q, want it to contain %s", origin, got, want)
		}
	}
}
