package e2e

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/records/eventcode"
	"github.com/project-locks/gateway/internal/records/history/historytest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// TestConsole_ShowsTraffic uses the page with only a keyboard, and without JavaScript.
func TestConsole_ShowsTraffic(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v2/pay" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	t.Cleanup(api.Close)
	shop := uuid.New()
	g := start(t, settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_PROXY_AUTH": "required", "GATEWAY_AUDIT_FORWARDED": "all",
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: the-shop}}", shop)),
	})

	const agent = `<img src=x onerror=alert(1)><b>bot</b>`
	c := g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.ServiceRole, Project: shop, KeyID: "key_shop"}))
	var last string
	for _, path := range []string{"/v1/a'&lt;b/7", "/v1/a'&lt;b/8", "/v2/pay"} {
		last = c.do(get(path).with("User-Agent", agent)).header.Get(requestIDHeader)
	}
	testkit.Eventually(t, "the history has the requests", func() bool {
		_, events := g.adminGet("/audit?project=the-shop")
		return strings.Count(events, "request_id") == 3
	})

	b := openBrowser(t)
	b.disableScripts()
	enter := func(link, next string) {
		t.Helper()
		b.do(chromedp.Focus(link), chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible(next))
	}
	b.open(g.admin+"/traffic", "3 requests from", "GET /v1/a'&lt;b/{id}", "1 (100%)")
	enter(`tbody a`, `.choices .chip`)
	b.wantText("2 requests from", "Endpoint GET /v1/a'&lt;b/{id}", "the-shop")
	enter(`.kinds a[href*="by=agent"]`, `tbody bdi`)
	b.wantText("2 requests from", agent)

	b.find("/v2", `.chip[href="/traffic"]`)
	enter(`.kinds a:last-child`, `.trial`)
	b.do(chromedp.SendKeys(`input[type=number]`, "1\r"), chromedp.WaitVisible(`.empty`))
	b.wantText("would have refused 0 of 1 request")
	enter(`.kinds a`, `.report`)
	enter(`.links a:last-child`, `.card`)
	b.wantText(last, agent, "overhead", api.Listener.Addr().String())
}

// madeUpEndpoint is an endpoint of inventTraffic.
type madeUpEndpoint struct {
	request string  // ID stands for a number
	weight  int     // how often it's called
	ms      float64 // its usual duration
}

var madeUpEndpoints = []madeUpEndpoint{
	{"GET /v2/orders/ID", 40, 14}, {"GET /v2/orders", 14, 48}, {"GET /v2/customers/ID", 11, 9}, {"GET /v2/search", 8, 900},
	{"POST /v2/orders/ID/pay", 8, 120}, {"POST /v2/orders", 7, 65}, {"GET /v2/invoices/ID.pdf", 4, 210}, {"PUT /v2/customers/ID", 3, 31},
	{"GET /v1/orders/ID", 3, 22}, {"DELETE /v2/orders/ID", 2, 18},
}

// madeUpWithStreams has fewer endpoints, so that both tables fit on a screen. The responses of the last two are streams.
var madeUpWithStreams = append(madeUpEndpoints[:5:5], madeUpEndpoint{"POST /v2/chat/stream", 4, 16}, madeUpEndpoint{"GET /v2/logs/stream", 2, 6})

// inventTraffic writes the events of the last 16 minutes. The search is slow. For four minutes, it's slower still,
// and most payments fail.
func inventTraffic(t *testing.T, redisURL string, requests int, endpoints []madeUpEndpoint, projects ...uuid.UUID) {
	var drawn []madeUpEndpoint
	for _, e := range endpoints {
		for range e.weight {
			drawn = append(drawn, e)
		}
	}

	const span = 16 * time.Minute // the page begins at a whole minute
	history := historytest.Open(t, redisstore.Config{URL: redisURL}, audit.Retention{Size: 1 << 30})
	random, began := rand.New(rand.NewPCG(1, 2)), time.Now().Add(-span-10*time.Second)
	var batch []*audit.Entry
	for i := range requests {
		progress := float64(i) / float64(requests)
		progress += math.Sin(3*math.Pi*progress) / 50 // the rate varies
		project := projects[min(random.IntN(len(projects)), random.IntN(len(projects)))]

		e := inventRequest(random, drawn[random.IntN(len(drawn))], project, progress > 0.55 && progress < 0.82)
		e.Time = began.Add(time.Duration(progress * float64(span)))
		batch = append(batch, audit.NewEntry(e))
		if strings.HasSuffix(e.Path, "/stream") {
			batch = append(batch, audit.NewEntry(inventEnd(random, e)))
		}

		if len(batch) >= 1000 || i == requests-1 {
			historytest.Append(t, history, batch...)
			batch = nil
		}
	}

	if err := history.Close(); err != nil { // otherwise it would look like a gateway that has crashed
		t.Fatal(err)
	}
}

// inventEnd returns the end event of a request. The longer its headers took, the longer its stream lasts.
func inventEnd(random *rand.Rand, request audit.Event) audit.Event {
	e := request
	e.Operation = audit.Stream
	e.DurationMS = 0
	e.UpstreamMS = 0

	e.EndedBy = eventcode.ByAPI
	if random.IntN(8) == 0 {
		e.EndedBy = eventcode.ByClient
	}
	e.FirstByteMS = math.Round(40 * request.DurationMS)
	e.TotalMS = math.Round(400 * request.DurationMS)
	e.BytesSent = int64(3 * e.TotalMS)
	e.Time = e.Time.Add(time.Duration(e.TotalMS) * time.Millisecond)
	return e
}

func inventRequest(random *rand.Rand, endpoint madeUpEndpoint, project uuid.UUID, isOutage bool) audit.Event {
	method, path, _ := strings.Cut(strings.Replace(endpoint.request, "ID", fmt.Sprint(1000+random.IntN(9000)), 1), " ")
	e := audit.Event{
		RequestID: uuid.NewString(), Operation: audit.Forward, Method: method, Path: path, Route: "/", Status: http.StatusOK,
		ProjectID: project.String(), Plan: "pro", CredentialKind: "authenticated", UserID: fmt.Sprint("user-", random.IntN(20_000)),
		Client: fmt.Sprint("203.0.113.", random.IntN(200)), UserAgent: "shop-app/4.2 (Android 15)", Gateway: "gateway-1",
		Upstream: fmt.Sprintf("10.0.0.%d:3000", 8+random.IntN(2)),
	}

	ms := endpoint.ms * math.Exp(random.NormFloat64()/3)
	switch {
	case isOutage && strings.HasSuffix(path, "/search"):
		ms *= 2
	case isOutage && strings.HasSuffix(path, "/pay") && random.IntN(10) > 0:
		e.Status = http.StatusInternalServerError
	case strings.HasSuffix(endpoint.request, "ID") && random.IntN(20) == 0:
		e.Status = http.StatusNotFound
	}

	e.UpstreamMS = math.Round(1000*ms) / 1000
	e.DurationMS = math.Round(1000*(ms+0.3+random.ExpFloat64()/4)) / 1000
	return e
}

// manyEndpoints returns n endpoints that no report merges.
func manyEndpoints(n int) (endpoints []madeUpEndpoint) {
	word := func(i int) string { return fmt.Sprintf("%c%c", 'a'+i%26, 'a'+i/26) }
	for i := range n {
		request := fmt.Sprintf("GET /service-%s/ID/resource-%s-item", word(i/50), word(i%50))
		endpoints = append(endpoints, madeUpEndpoint{request, 1, float64(5 + i%300)})
	}
	return endpoints
}
