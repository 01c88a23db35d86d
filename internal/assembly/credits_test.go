package assembly_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

const pricedRoutes = `
routes:
  /: {auth: required}
  /balance: {auth: required, cost: 0}
  /scrape: {auth: required, cost: 5, cost_header: X-Credits-Used}
`

var auditAll = map[string]string{"GATEWAY_AUDIT_FORWARDED": "all"}

// respondAsAsked responds with the status and cost headers that the query specifies. It also echoes the request's cost header.
func respondAsAsked(w http.ResponseWriter, r *http.Request) {
	w.Header()["X-Credits-Used"] = slices.Concat(r.URL.Query()["cost"], r.Header.Values("X-Credits-Used"), r.Header.Values("X_credits_used"))
	if status, err := strconv.Atoi(r.URL.Query().Get("status")); err == nil {
		w.WriteHeader(status)
	}
}

func (s proxyFixture) get(target string, headers ...string) (*http.Response, string) {
	request, _ := http.NewRequestWithContext(s.t.Context(), http.MethodGet, s.url+target, nil) // the URL is valid
	request.Header.Set("Authorization", "Bearer "+s.key)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		s.t.Error(err)
		return &http.Response{}, ""
	}
	defer response.Body.Close() //nolint:errcheck // only read
	body, _ := io.ReadAll(response.Body)
	return response, string(body)
}

var creditsLeftInHeader = regexp.MustCompile(`"credits-\w+";r=(\d+)`)

// creditsLeft returns the remaining credits, as reported in the RateLimit header of a free route.
func (s proxyFixture) creditsLeft() int {
	response, _ := s.get("/balance")
	match := creditsLeftInHeader.FindStringSubmatch(response.Header.Get("RateLimit"))
	if match == nil {
		s.t.Fatalf("/balance has no credits in its headers: %d %v", response.StatusCode, response.Header)
	}
	left, _ := strconv.Atoi(match[1])
	return left
}

func TestCredits_ResponseDecidesTheCost(t *testing.T) {
	t.Parallel()
	s := newProxyFixture(t, respondAsAsked, pricedRoutes+"default: {credits_per_day: 2000000000}", auditAll)

	for _, c := range []struct {
		target  string
		headers []string
		want    int
	}{
		{"/scrape", nil, 5},
		{"/scrape?status=404", nil, 0},
		{"/scrape?status=429", nil, 0},
		{"/scrape?status=404&cost=2", nil, 2},
		{"/scrape?status=500", nil, 0},
		{"/scrape?status=503&cost=2", nil, 2},
		{"/scrape?cost=0", nil, 0},
		{"/scrape?cost=1000000000", nil, 1000000000},
		{"/scrape?cost=3&cost=9&cost=4", nil, 9},
		{"/scrape?cost=" + url.QueryEscape("3, 8"), nil, 8},
		{"/scrape?cost=1000000001", nil, 5},
		{"/scrape?cost=1,000", nil, 5},
		{"/scrape?cost=-1", nil, 5},
		{"/scrape?cost=1.5&status=500", nil, 0},
		{"/scrape?cost=", nil, 5},
		{"/scrape", []string{"X-Credits-Used", "0", "X_credits_used", "1"}, 5},
		{"/scrape", []string{"Authorization", "Bearer nonsense"}, 0},
		{"/scrape", []string{"X-Volcano-Fence", "job=1"}, 0},
		{"/other?cost=7", nil, 0},
	} {
		before := s.creditsLeft()
		response, _ := s.get(c.target, c.headers...)
		if got := before - s.creditsLeft(); got != c.want {
			t.Errorf("%s with %q cost %d credits, want %d", c.target, c.headers, got, c.want)
		}

		line := response.Header.Get("X-Volcano-Request-Id") + fmt.Sprintf(`.*"credits":%d,`, c.want)
		if c.want > 0 {
			testkit.Eventually(t, "the audit log has "+line, func() bool { return regexp.MustCompile(line).MatchString(s.audit.String()) })
		}
	}

	if response, _ := s.get("/scrape?cost=3"); response.Header.Get("X-Credits-Used") != "3" {
		t.Errorf("the client got %v, want the API's X-Credits-Used", response.Header)
	}
}

func TestCredits_AreEnforcedLikeRequestQuotas(t *testing.T) {
	t.Parallel()
	billingDay := time.Now().UTC().AddDate(0, 0, 3).Day()
	month := usage.BillingMonth(billingDay, time.Now())
	limits := fmt.Sprintf("unlisted_projects: allow\nprojects: {PROJECT: {name: shop, requests_per_month: 5, credits_per_month: 13, billing_day: %d}}", billingDay)
	s := newProxyFixture(t, respondAsAsked, pricedRoutes+limits, nil)

	response, _ := s.get("/scrape")
	window := int(month.End.Sub(month.Start).Seconds())
	for name, want := range map[string]string{
		"RateLimit-Policy":      fmt.Sprintf(`"month";q=5;w=%d, "credits-month";q=13;w=%[1]d`, window),
		"RateLimit":             `"month";r=4, "credits-month";r=8`,
		"X-RateLimit-Remaining": "8", // credits are the tighter limit: they cover one more request, not four
		"X-RateLimit-Reset":     strconv.FormatInt(month.End.Unix(), 10),
	} {
		if got := regexp.MustCompile(`;t=\d+`).ReplaceAllString(response.Header.Get(name), ""); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}

	s.get("/scrape?cost=7")
	response, body := s.get("/scrape")
	const refusal = "has 1 of its 13 credits for this month (UTC) left, but this request costs 5"
	if response.StatusCode != http.StatusTooManyRequests || !strings.Contains(body, refusal) {
		t.Errorf("with 1 credit left: %d %s, want 429 and %q", response.StatusCode, body, refusal)
	}

	s.get("/balance")
	if response, _ := s.get("/other"); response.StatusCode != http.StatusOK || strings.Contains(response.Header.Get("RateLimit"), "credits") {
		t.Errorf("a route without a cost: %d %v, want 200 and no limit on credits", response.StatusCode, response.Header)
	}

	if rows := s.adminGet("/usage").Body.String(); !strings.Contains(rows, `"limits_hit":{"credits_per_month":1}`) {
		t.Errorf("usage is %s, want one refusal by credits_per_month", rows)
	}

	// The project also used 4 of its 5 monthly requests, but the month has only one series, with the higher ratio.
	const series = `gateway_project_usage_ratio{period="month",project="shop"} 0.92`
	if metrics := s.adminGet("/metrics"); !strings.Contains(metrics.Body.String(), series) {
		t.Errorf("/metrics lacks %s (status %d)", series, metrics.Code)
	}
}

func TestCredits_ConcurrentRequestsCannotOverspend(t *testing.T) {
	t.Parallel()
	const clients, credits = 60, 5
	arrived := make(chan bool, clients)
	respond := make(chan struct{})
	api := func(http.ResponseWriter, *http.Request) {
		arrived <- true
		<-respond
	}

	// With a per-minute limit, requests wait for the store between their first check and their reservation.
	s := newProxyFixture(t, api, "routes: {/: {auth: required, cost: 2}}\n"+
		"default: {credits_per_day: 5, requests_per_minute: 100, caller_requests_per_minute: 100, used_up_status: 402}", nil)

	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			if response, _ := s.get("/"); response.StatusCode != http.StatusOK {
				arrived <- false
			}
		})
	}

	admitted := 0
	for range clients {
		if <-arrived {
			admitted++
		}
	}
	close(respond)
	all.Wait()

	if admitted != credits/2 {
		t.Errorf("%d of %d requests that cost 2 got the last %d credits, want %d", admitted, clients, credits, credits/2)
	}
}

// sendAndDisconnect sends a request and resets the connection once the API has received it.
func (s proxyFixture) sendAndDisconnect(request string, arrived <-chan struct{}) {
	conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", strings.TrimPrefix(s.url, "http://"))
	must(s.t, err)
	line, rest, _ := strings.Cut(request, "\r\n")
	_, err = fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: shop\r\nAuthorization: Bearer %s\r\n%s", line, s.key, rest)
	must(s.t, err)

	<-arrived
	must(s.t, conn.(*net.TCPConn).SetLinger(0)) //nolint:errcheck // it was dialed with TCP
	must(s.t, conn.Close())
}

func TestCredits_DisconnectedClientPaysForResponse(t *testing.T) {
	t.Parallel()
	large := strings.Repeat("x", 1<<20)
	for name, c := range map[string]struct {
		request string
		want    int
	}{
		"success":          {"GET /scrape\r\n\r\n", 5},
		"named cost":       {"GET /scrape?cost=8\r\n\r\n", 8},
		"failure":          {"GET /scrape?status=500\r\n\r\n", 0},
		"interim response": {"GET /scrape?hints=1\r\n\r\n", 5},
		"whole upload":     {fmt.Sprintf("POST /scrape\r\nContent-Length: %d\r\n\r\n%s", len(large), large), 5},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			arrived := make(chan struct{})
			respond, mayRespond := context.WithCancel(t.Context())
			defer mayRespond()
			api := func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/scrape" {
					return
				}
				_, _ = io.Copy(io.Discard, r.Body) // the billed cost shows whether the body arrived
				close(arrived)
				<-respond.Done()
				if r.URL.Query().Has("hints") {
					w.WriteHeader(http.StatusEarlyHints)
				}
				respondAsAsked(w, r)
			}
			s := newProxyFixture(t, api, pricedRoutes+"default: {credits_per_day: 100}",
				map[string]string{"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_UPSTREAM_CAPACITY": "1"})
			s.sendAndDisconnect(c.request, arrived)

			// This request gets the upstream's only slot once the gateway notices that the client disconnected.
			if left := s.creditsLeft(); left != 95 {
				t.Errorf("%d credits are left while the gateway waits, want 95", left)
			}

			mayRespond()
			testkit.Eventually(t, "the request is audited as 499", func() bool { return s.audit.Count(`"status":499`) == 1 })
			if left := s.creditsLeft(); left != 100-c.want {
				t.Errorf("the request cost %d credits, want %d", 100-left, c.want)
			}
		})
	}
}

func TestCredits_AbandonedRequestsHoldAtMostAQuarterOfSlots(t *testing.T) {
	t.Parallel()
	for slots, share := range map[int]int{2: 1, 11: 2} { // a quarter, rounded down, but at least one
		t.Run(fmt.Sprint(slots), func(t *testing.T) {
			t.Parallel()
			arrived, respond := make(chan struct{}), make(chan struct{})
			api := func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/scrape" {
					return
				}
				arrived <- struct{}{}
				select {
				case <-respond:
				case <-r.Context().Done():
				case <-t.Context().Done():
				}
			}
			s := newProxyFixture(t, api, pricedRoutes+"default: {credits_per_day: 100}",
				map[string]string{"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_UPSTREAM_MAX_CONNS": fmt.Sprint(slots)})

			// The second round shows that the slots allowed for abandoned requests were released.
			const excess = 3
			for round := range 2 {
				ended := round * (share + excess)
				for range share + excess {
					s.sendAndDisconnect("GET /scrape\r\n\r\n", arrived)
				}
				testkit.Eventually(t, "the excess requests are cancelled", func() bool { return s.audit.Count(`"status":499`) == ended+excess })

				for range share {
					testkit.Eventually(t, "a request still waits for its response", func() bool {
						select {
						case respond <- struct{}{}:
							return true
						default:
							return false
						}
					})
				}
				testkit.Eventually(t, "all requests end", func() bool { return s.audit.Count(`"status":499`) == ended+excess+share })
			}

			if cost := 100 - s.creditsLeft(); cost != 2*share*5 {
				t.Errorf("the requests cost %d credits, want %d for those that waited", cost, 2*share*5)
			}
		})
	}
}

func TestCredits_InterruptedUploadIsFree(t *testing.T) {
	t.Parallel()
	arrived := make(chan struct{})
	api := func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/scrape" {
			close(arrived)
			_, _ = io.Copy(io.Discard, r.Body) // it fails when the gateway closes the connection
		}
	}
	streaming := strings.Replace(pricedRoutes, "/scrape: {", "/scrape: {buffer_body: false, ", 1)
	s := newProxyFixture(t, api, streaming+"default: {credits_per_day: 100}", nil)

	s.sendAndDisconnect("POST /scrape\r\nContent-Length: 1000000\r\n\r\nthe beginning", arrived)
	testkit.Eventually(t, "the request is audited as 400", func() bool { return s.audit.Count(`"status":400`) == 1 })
	if left := s.creditsLeft(); left != 100 {
		t.Errorf("the request cost %d credits, want none", 100-left)
	}
}
