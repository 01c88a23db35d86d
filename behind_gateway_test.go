package gateway_test

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/stores"
)

// newSiteOn is like newSite, but uses the store at a URL.
func newSiteOn(t *testing.T, store, policy string, env ...string) *site {
	t.Helper()
	env = append(env, "GATEWAY_STORE="+store, "GATEWAY_STORE_TIMEOUT=30s")
	return newSiteWith(t, policy, gateway.Config{Stores: stores.FromSettings, Env: env})
}

// chain is a gateway in front of a protected app.
type chain struct {
	front, app *site
	stop       func()           // stops both, which saves their usage
	arrived    chan http.Header // the headers of each request, as they reached the app
}

func startChain(t *testing.T, frontStore, frontPolicy, appStore, appPolicy string) chain {
	c := chain{app: newSiteOn(t, appStore, appPolicy), arrived: make(chan http.Header, 100)}
	app := newApp(fiber.Config{Immutable: true})
	app.Use(func(ctx *fiber.Ctx) error {
		c.arrived <- ctx.GetReqHeaders()
		return ctx.Next()
	})
	c.app.Protect(app)
	app.Use(func(ctx *fiber.Ctx) error {
		if stamp := ctx.Get(protocol.HeaderCounted); stamp != "" {
			t.Errorf("the app's handlers got the stamp %q, want it removed", stamp)
		}
		return ctx.Next()
	})
	addAPI(app)
	c.app.url = serveApp(t, app)

	c.front = newSiteOn(t, frontStore, frontPolicy, "GATEWAY_UPSTREAM="+c.app.url)
	public, admin := listen(t), listen(t)
	c.front.url = "http://" + public.Addr().String()

	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- c.front.Serve(ctx, public, admin) }()
	c.stop = func() {
		cancel()
		must(t, <-served)
		must(t, c.front.Close())
		must(t, c.app.Close())
	}
	return c
}

func TestBehindAGateway_CountsEachRequestOnce(t *testing.T) {
	t.Parallel()
	const (
		open    = "routes: {/: {auth: off}}"
		free    = "routes: {/: {auth: required}}"
		priced  = "routes: {/: {cost: 10}}"
		ok      = http.StatusOK
		limited = http.StatusTooManyRequests
	)
	with := func(limits, routes string) string { return "default: {" + limits + "}\n" + routes }
	twice, twiceThenLimited := []int{ok, ok}, []int{ok, ok, limited}

	cases := []struct {
		name       string
		front, app string // policies; the app's defaults to the gateway's
		line       string
		want       []int
		wantBill   bill
	}{
		{name: "price", front: priced, want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "reported price", front: "routes: {/: {cost: 5, cost_header: X-Cost}}", line: "GET /a?cost=7", want: twice, wantBill: bill{Requests: 2, Credits: 14}},
		{name: "failure", front: priced, line: "GET /a?fail=500", want: []int{500}, wantBill: bill{Requests: 1, Failed: 1}},
		{name: "empty query", front: priced, line: "GET /a%20b??", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "rate limit", front: with("requests_per_hour: 2", free), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1}},
		{name: "caller's limit", front: with("caller_requests_per_day: 2", free), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1}},
		{name: "request quota", front: with("requests_per_day: 2", free), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1}},
		{name: "credit quota", front: with("credits_per_day: 20", priced), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20}},
		{name: "bucket", front: with("credits_per_hour: 20", priced), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20}},
		{name: "concurrency", front: with("concurrent_requests: 1", free), want: []int{ok}, wantBill: bill{Requests: 1}},

		{
			name: "stripped prefix", front: "routes: {/v1: {cost: 10, strip_prefix: true}}", app: priced, line: "GET /v1/a?b=c",
			want: twice, wantBill: bill{Requests: 2, Credits: 20},
		},
		{name: "open at the gateway", front: open, app: priced, want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "unbilled at the gateway", front: "routes: {/: {billable: false}}", app: priced, want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "only the app has a price", front: free, app: priced, want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "the gateway's price wins", front: priced, app: "routes: {/: {cost: 3}}", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "the app checks credentials", front: free, app: "routes: {/: {auth: service_role}}", want: []int{403}, wantBill: bill{Requests: 1}},
		{
			name: "only the app has a limit", front: free, app: with("requests_per_hour: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 3, Limited: 1},
		},
		{
			name: "the app's limit is lower", front: with("requests_per_hour: 100", free), app: with("requests_per_hour: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 3, Limited: 1},
		},
		{
			name: "the app's quota is lower", front: with("requests_per_day: 100", free), app: with("requests_per_day: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 3, Limited: 1},
		},
		{
			name: "the gateway's credit quota meets the app's price", front: with("credits_per_day: 20", "routes: {/: {cost: 0}}"),
			app: with("credits_per_day: 20", priced), want: twiceThenLimited, wantBill: bill{Requests: 3, Limited: 1, Credits: 20},
		},
	}

	for name, store := range map[string]string{"redis": redistest.Start(t).URL(), "postgres": pgtest.Start(t).URL()} {
		reader := newSiteOn(t, store, "{}")
		for _, c := range cases {
			t.Run(name+"/"+c.name, func(t *testing.T) {
				testkit.AvoidEndOf(time.Hour, 30*time.Second)
				both, project := startChain(t, store, c.front, store, cmp.Or(c.app, c.front)), uuid.New()
				key := both.front.Key(auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "ann"})

				var got []int
				for range c.want {
					response := both.front.open(cmp.Or(c.line, "GET /a"), key, nil)
					readAll(t, response)
					got = append(got, response.StatusCode)
				}
				both.stop()

				if gotBill := reader.billOf(project); !slices.Equal(got, c.want) || gotBill != c.wantBill {
					t.Errorf("got %v and the bill %+v, want %v and %+v", got, gotBill, c.want, c.wantBill)
				}
			})
		}
	}
}

// The app doesn't trust the gateway as a proxy, so it sees one address for all clients.
func TestBehindAGateway_ClientsDoNotShareAPerIPLimit(t *testing.T) {
	t.Parallel()
	testkit.LinuxOnly(t, "the clients use several loopback addresses")
	const policy = "routes: {/: {auth: off, ip_requests_per_minute: 1}}"
	store := redistest.Start(t).URL()
	both := startChain(t, store, policy, store, policy)
	defer both.stop()

	for _, last := range []byte{2, 3, 4} {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, last)}}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, both.front.url+"/login", nil)
		must(t, err)
		response, err := (&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}).RoundTrip(request)
		must(t, err)

		if body := readAll(t, response); response.StatusCode != http.StatusOK {
			t.Errorf("the first request from 127.0.0.%d: got %d %s, want 200", last, response.StatusCode, body)
		}
		must(t, response.Body.Close())
	}
}

func TestBehindAGateway_BillsARequestWithAUsedStamp(t *testing.T) {
	t.Parallel()
	const policy = "routes: {/: {cost: 10}}"
	store := redistest.Start(t).URL()
	both := startChain(t, store, policy, store, policy)
	key := both.front.Key(auth.Grant{})

	both.front.want(http.StatusOK, "GET /a", key)
	seen := <-both.arrived
	replayed := []string{protocol.HeaderCounted, seen.Get(protocol.HeaderCounted), protocol.HeaderRequestID, seen.Get(protocol.HeaderRequestID)}
	both.app.want(http.StatusOK, "GET /a", key, replayed...)
	both.front.want(http.StatusOK, "GET /a", key, replayed...) // gets a new stamp instead
	both.stop()

	reader, want := newSiteOn(t, store, "{}"), bill{Requests: 3, Credits: 30}
	if got := reader.billOf(both.front.Project); got != want {
		t.Errorf("a request and two replays of its stamp: got the bill %+v, want %+v", got, want)
	}
}

func TestBehindAGateway_AppWithAnotherStoreKeepsItsOwnBill(t *testing.T) {
	t.Parallel()
	const policy = "routes: {/: {cost: 10}}"
	both := startChain(t, redistest.Start(t).URL(), policy, redistest.Start(t).URL(), policy)
	defer both.stop()

	both.front.want(http.StatusOK, "GET /a", both.front.Key(auth.Grant{}))
	want := bill{Requests: 1, Credits: 10}
	if got := testkit.Await(want, func() bill { return both.app.billOf(both.front.Project) }); got != want {
		t.Errorf("got the bill %+v in the app's store, want %+v", got, want)
	}
}
