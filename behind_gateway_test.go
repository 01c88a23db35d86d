package gateway_test

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	needs "github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/audit/report"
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

// chain is a gateway in front of a protected app. A proxy between them removes the path prefix /outer.
type chain struct {
	front, app *site
	stop       func()           // stops both, which saves their usage
	arrived    chan http.Header // the headers of each request, as they reached the app
}

// startRelay starts a proxy that removes the path prefix /outer. It responds to /echo itself, with the request's headers.
func startRelay(t *testing.T, upstream string) string {
	target, err := url.Parse(upstream)
	must(t, err)
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }}

	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/echo":
			maps.Copy(w.Header(), r.Header)
			w.Header().Set("Stamp", r.Header.Get(protocol.HeaderCounted))
		case strings.HasPrefix(r.URL.Path, "/outer/"):
			http.StripPrefix("/outer", proxy).ServeHTTP(w, r)
		default:
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(relay.Close)
	return relay.URL
}

func startChain(t *testing.T, frontStore, frontPolicy, appStore, appPolicy string, frontEnv ...string) chain {
	return startChainTo(t, newSiteOn(t, appStore, appPolicy), func(upstream string) *site {
		return newSiteOn(t, frontStore, frontPolicy, append(frontEnv, "GATEWAY_UPSTREAM="+upstream)...)
	})
}

// startChainTo serves an app that inner protects, behind the gateway that newFront returns for the app's URL.
func startChainTo(t *testing.T, inner *site, newFront func(upstream string) *site) chain {
	c := chain{app: inner, arrived: make(chan http.Header, 100)}
	app := newApp(fiber.Config{Immutable: true})
	app.Use(func(ctx *fiber.Ctx) error {
		c.arrived <- ctx.GetReqHeaders()
		err := ctx.Next()
		if ctx.Query("fallback") != "" {
			return ctx.Status(http.StatusOK).SendString("content")
		}
		return err
	})
	c.app.Protect(app)
	app.Use(func(ctx *fiber.Ctx) error {
		if stamp := ctx.Get(protocol.HeaderCounted); stamp != "" {
			t.Errorf("the app's handlers got the stamp %q, want it removed", stamp)
		}
		if ack := ctx.Query("receipt"); ack != "" {
			ctx.Set(protocol.HeaderCounted, ack)
		}
		return ctx.Next()
	})
	app.Use("/guarded", c.app.GuardFor(needs.Requirement{Roles: []auth.Kind{auth.ServiceRole}}))
	addAPI(app)
	c.app.url = serveApp(t, app)

	c.front = newFront(startRelay(t, c.app.url))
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
		cheap   = "routes: {/: {cost: 3}}"
		metered = "routes: {/: {cost: 5, cost_header: X-Cost}}"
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
		{name: "reported price", front: metered, line: "GET /a?cost=7", want: twice, wantBill: bill{Requests: 2, Credits: 14}},
		{name: "failure", front: priced, line: "GET /a?fail=500", want: []int{500}, wantBill: bill{Requests: 1, Failed: 1}},
		{
			name: "errors leave the app's quota alone", front: priced, app: with("credits_per_day: 10", cheap), line: "GET /a?fail=404",
			want: []int{404, 404, 404, 404}, wantBill: bill{Requests: 4},
		},
		{name: "priced error", front: metered, line: "GET /a?fail=404&cost=7", want: []int{404}, wantBill: bill{Requests: 1, Credits: 7}},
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
		{name: "the gateway's price wins", front: priced, app: cheap, want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "the gateway's lower price wins", front: cheap, app: priced, want: twice, wantBill: bill{Requests: 2, Credits: 6}},

		{name: "changed URL", front: priced, line: "GET /outer/a", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{
			name: "changed URL with a limit", front: with("requests_per_hour: 2", free), app: with("requests_per_hour: 2", priced), line: "GET /outer/a",
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20},
		},
		{name: "changed URL, cheaper in the app", front: priced, app: cheap, line: "GET /outer/a", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{name: "changed URL, dearer in the app", front: cheap, app: priced, line: "GET /outer/a", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{
			name: "changed URL, dearer error", front: cheap, app: priced, line: "GET /outer/a?fail=404",
			want: []int{404}, wantBill: bill{Requests: 1},
		},
		{
			name: "changed URL, reported price", front: with("credits_per_day: 18", metered), line: "GET /outer/a?cost=7",
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 14},
		},
		{
			name: "changed URL, price reported only to the gateway", front: metered, app: priced, line: "GET /outer/a?cost=70",
			want: twice, wantBill: bill{Requests: 2, Credits: 140},
		},

		{name: "the app checks credentials", front: priced, app: "routes: {/: {auth: service_role}}", want: []int{403, 403}},
		{name: "a guard refuses", front: priced, line: "GET /guarded", want: []int{403, 403}},
		{name: "a handler refuses", front: priced, line: "GET /a?fail=429", want: []int{limited}, wantBill: bill{Requests: 1}},
		{name: "middleware replaces a refusal", front: priced, line: "GET /guarded?fallback=1", want: twice, wantBill: bill{Requests: 2, Credits: 20}},
		{
			name: "only the app has a request quota", front: priced, app: with("requests_per_day: 2", priced),
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20},
		},
		{
			name: "the app's quota meets the gateway's price", front: priced, app: with("credits_per_day: 20", cheap),
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20},
		},
		{
			name: "only the app has a limit", front: free, app: with("requests_per_hour: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1},
		},
		{
			name: "the app's limit is lower", front: with("requests_per_hour: 100", free), app: with("requests_per_hour: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1},
		},
		{
			name: "the app's quota is lower", front: with("requests_per_day: 100", free), app: with("requests_per_day: 2", free),
			want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1},
		},
		{
			name: "the gateway's credit quota meets the app's price", front: with("credits_per_day: 20", "routes: {/: {cost: 0}}"),
			app: with("credits_per_day: 20", priced), want: twiceThenLimited, wantBill: bill{Requests: 2, Limited: 1, Credits: 20},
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
					if leaked := response.Header.Get(protocol.HeaderCounted); leaked != "" {
						t.Errorf("the client got %s: %s, want no such header", protocol.HeaderCounted, leaked)
					}
				}
				both.stop()

				if gotBill := reader.billOf(project); !slices.Equal(got, c.want) || gotBill != c.wantBill {
					t.Errorf("got %v and the bill %+v, want %v and %+v", got, gotBill, c.want, c.wantBill)
				}
			})
		}
	}
}

func TestBehindAGateway_AppsQuotaIsExactForConcurrentRequests(t *testing.T) {
	t.Parallel()
	const routes = "routes: {/: {cost: 2}}"
	for name, store := range map[string]string{"redis": redistest.Start(t).URL(), "postgres": pgtest.Start(t).URL()} {
		t.Run(name, func(t *testing.T) {
			testkit.AvoidMidnight(time.Minute)
			both := startChain(t, store, routes, store, "default: {credits_per_month: 10}\n"+routes)
			key := both.front.Key(auth.Grant{})

			var served atomic.Int64
			var requests sync.WaitGroup
			for range 25 {
				requests.Go(func() {
					response := both.front.open("GET /a", key, nil)
					if readAll(t, response); response.StatusCode == http.StatusOK {
						served.Add(1)
					}
				})
			}
			requests.Wait()
			both.stop()

			got := newSiteOn(t, store, "{}").billOf(both.front.Project)
			if served.Load() != 5 || got.Requests != 5 || got.Credits != 10 {
				t.Errorf("25 requests at 2 credits, with a quota of 10: served %d and billed %+v, want 5 requests and 10 credits", served.Load(), got)
			}
		})
	}
}

func TestBehindAGateway_StampDoesNotPayForADearerRequest(t *testing.T) {
	t.Parallel()
	const policy = "routes: {/echo: {cost: 5}, /dear: {cost: 100}, /metered: {cost: 5, cost_header: X-Cost}}"
	store := redistest.Start(t).URL()
	both := startChain(t, store, policy, store, policy)
	key := both.front.Key(auth.Grant{})

	for _, line := range []string{"GET /dear", "GET /metered?cost=1000"} {
		response := both.front.open("GET /echo", key, nil)
		readAll(t, response)
		if echoed := response.Header.Get(protocol.HeaderCounted); echoed != "" {
			t.Errorf("the client got the echoed header %s: %s, want it removed", protocol.HeaderCounted, echoed)
		}

		id := response.Header.Get(protocol.HeaderRequestID)
		both.app.want(http.StatusOK, line, key, protocol.HeaderCounted, response.Header.Get("Stamp"), protocol.HeaderRequestID, id)
	}
	both.stop()

	if got := newSiteOn(t, store, "{}").billOf(both.front.Project).Credits; got != 5+100+5+1000 {
		t.Errorf("two requests at 5 credits, and their stamps on requests at 100 and 1000: got %d credits, want all of them", got)
	}
}

func TestBehindAGateway_BillsAResponseWithAnotherRequestsAck(t *testing.T) {
	t.Parallel()
	const policy = "routes: {/: {cost: 10}}"
	store := redistest.Start(t).URL()
	both := startChain(t, store, policy, store, policy)
	key, id := both.front.Key(auth.Grant{Kind: auth.AuthUser, UserID: "ann"}), uuid.NewString()
	both.front.want(http.StatusOK, "GET /a", key) // from now on, the app adds no acknowledgment of its own to a served request

	echo := both.front.open("GET /echo", key, nil, protocol.HeaderRequestID, id)
	readAll(t, echo)
	refusal := both.app.open("GET /guarded", key, nil, protocol.HeaderCounted, echo.Header.Get("Stamp"), protocol.HeaderRequestID, id)
	readAll(t, refusal)
	ack := refusal.Header.Get(protocol.HeaderCounted)
	if ack == "" {
		t.Fatalf("a refused request with a stamp: got status %d without a receipt, want one", refusal.StatusCode)
	}

	both.front.want(http.StatusForbidden, "GET /a?fail=403&receipt="+ack, key, protocol.HeaderRequestID, id)
	both.stop()

	if got, want := newSiteOn(t, store, "{}").billOf(both.front.Project), (bill{Requests: 3, Credits: 20}); got != want {
		t.Errorf("three requests through the gateway, the last with a replayed receipt: got the bill %+v, want %+v", got, want)
	}
}

func TestBehindAGateway_ReportsCountEachRequestOnce(t *testing.T) {
	t.Parallel()
	const open, required = "routes: {/: {auth: off}}", "routes: {/: {auth: required}}"
	store := redistest.Start(t).URL()

	for _, c := range []struct {
		name, front, app, frontAudits string
		isAnonymous                   bool
	}{
		{name: "same policy", front: required, app: required, frontAudits: "all"},
		{name: "anonymous", front: open, app: open, frontAudits: "all", isAnonymous: true},
		{name: "only the app knows the customer", front: open, app: required, frontAudits: "all"},
		{name: "the gateway records only errors", front: required, app: required, frontAudits: "errors"},
	} {
		t.Run(c.name, func(t *testing.T) {
			both := startChain(t, store, c.front, store, c.app, "GATEWAY_AUDIT_FORWARDED="+c.frontAudits)
			key := both.front.Key(auth.Grant{})
			for range 3 {
				both.front.want(http.StatusOK, "GET /a", key)
				both.front.want(http.StatusInternalServerError, "GET /a?fail=500", key)
			}
			both.stop()

			filters := []audit.Query{{}}
			if !c.isAnonymous {
				filters = append(filters, audit.Query{ProjectID: both.front.Project.String()})
			}
			for _, filter := range filters {
				if got := requestsIn(t, both.front.audit.String()+both.app.audit.String(), filter); got != 6 {
					t.Errorf("a report on both logs for the project %q: got %d requests, want 6", filter.ProjectID, got)
				}
			}
		})
	}
}

// requestsIn returns the number of requests in a traffic report on an audit log.
func requestsIn(t *testing.T, log string, filter audit.Query) (requests int64) {
	builder := report.NewBuilder(report.Spec{Filter: filter})
	for line := range strings.Lines(log) {
		var e audit.Entry
		must(t, json.Unmarshal([]byte(line), &e.Event))
		builder.Add(&e)
	}

	for _, row := range builder.Report(report.Source{IsFiles: true}).Table(report.OrderRequests, 100).Rows {
		requests += row.Requests
	}
	return requests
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
	both.app.want(http.StatusOK, "GET /a", key, replayed...)
	both.front.want(http.StatusOK, "GET /a", key, replayed...) // gets a new stamp instead
	both.stop()

	reader, want := newSiteOn(t, store, "{}"), bill{Requests: 4, Credits: 40}
	if got := reader.billOf(both.front.Project); got != want {
		t.Errorf("a request and three replays of its stamp: got the bill %+v, want %+v", got, want)
	}
	if got := both.app.log.Count("it has been used before"); got != 1 {
		t.Errorf("the app logged %d warnings about the used stamp, want 1:\n%s", got, both.app.log)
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
