package middleware

import (
	"context"
	"net"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

// windowStore counts the requests of one project, in a minute that never ends.
type windowStore struct {
	store.Store
	project ratelimit.Window
	callers map[uuid.UUID]ratelimit.Window
}

func (s *windowStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	w, quota := ratelimit.TakeCaller(ratelimit.Windows{Project: s.project, Caller: s.callers[charge.Caller]}, charge, false, storetest.T)
	s.project, s.callers[charge.Caller] = w.Project, w.Caller
	return store.Decision{At: storetest.T, Quota: quota}, nil
}

// requestFrom returns a request from a peer, which may be followed by a space and its X-Forwarded-For.
func requestFrom(from string, r *Record) *fasthttp.RequestCtx {
	peer, forwardedFor, _ := strings.Cut(from, " ")
	c := &fasthttp.RequestCtx{}
	c.SetRemoteAddr(&net.TCPAddr{IP: net.ParseIP(peer)})
	c.Request.Header.Set("X-Forwarded-For", forwardedFor)
	c.SetUserValue(recordKey{}, r)
	return c
}

func TestPermit_LimitsEachCaller(t *testing.T) {
	a := &Admission{Store: &windowStore{callers: map[uuid.UUID]ratelimit.Window{}}}
	if err := a.Trusted.UnmarshalText([]byte("10.0.0.0/8")); err != nil {
		t.Fatal(err)
	}
	user := func(id string) auth.Principal { return auth.Principal{Kind: auth.AuthUser, UserID: id} }
	anon, service := auth.Principal{Kind: auth.Anon, UserID: "shared"}, auth.Principal{Kind: auth.ServiceRole}
	const callerFull, overCaller = `"caller";r=0;t=60`, "This user or address has used all 1 "
	for _, row := range []struct {
		name            string
		who             auth.Principal
		from            string
		limit           int64 // of the project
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
		r := &Record{Context: t.Context(), Caller: Caller{Principal: row.who}}
		r.Caller.Project, r.Caller.Policy.RequestsPerMinute, r.Caller.Policy.CallerRequestsPerMinute = uuid.Max, row.limit, 1
		c := requestFrom(row.from, r)
		if err := a.Permit(c, r); (err == nil) != (row.refusal == "") || err != nil && !strings.HasPrefix(err.Error(), row.refusal) {
			t.Errorf("%s: error %v, want %q", row.name, err, row.refusal)
		}
		if got := string(c.Response.Header.Peek("RateLimit")); got != row.header {
			t.Errorf("%s: RateLimit is %s, want %s", row.name, got, row.header)
		}
	}
	if got := a.CallerRefusals.Load(); got != 5 {
		t.Errorf("%d refusals of callers were counted, want 5", got)
	}
}
