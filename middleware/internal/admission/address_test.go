package admission

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// addressRoute is what the checker knows about a route.
type addressRoute struct {
	path, auth string
	limit      int    // 0 for none
	setBy      string // path of the route whose counter it shares
}

// drawAddressRoutes returns three nested routes with random settings, and the policy that defines them.
func drawAddressRoutes(random *rand.Rand) (routes []addressRoute, policy string) {
	policy = "default: {caller_requests_per_minute: " + draw(random, "2", "1000") + "}\nroutes:\n"
	var r addressRoute
	for _, r.path = range []string{"/", "/a", "/a/b"} {
		r.auth = draw(random, "off", "optional", "{roles: [service_role, anon]}")
		field := ""
		switch limit := random.IntN(7); {
		case limit == 0:
			r.limit, field = 0, ", ip_requests_per_minute: none"
		case limit < 5:
			r.limit, r.setBy, field = limit, r.path, fmt.Sprint(", ip_requests_per_minute: ", limit)
		}
		policy += fmt.Sprintf("  %s: {auth: %s, preflight: forward%s}\n", r.path, r.auth, field)
		routes = append(routes, r)
	}
	return routes, policy
}

// The guarantee: a gateway forwards at most N requests per address in each minute of its clock, and refuses none below
// that limit. Requests without a project never reach the store. The checker counts the forwarded requests.
func TestAddressLimit_ForwardsExactlyUpToTheLimit(t *testing.T) {
	t.Parallel()
	steady := [][]string{{"192.0.2.1"}, {"192.0.2.2", "::ffff:192.0.2.2"}, {"2001:db8::1", "2001:db8::2"}} // the addresses of each client
	refusals := 0

	for seed := range uint64(40) {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 82))
			routes, policy := drawAddressRoutes(random)
			g := newLimitedGateway(t, policy)
			g.Counts.isDown = random.IntN(4) == 0
			var askedStore bool
			g.Counts.OnCall = func() { askedStore = true }

			forwarded := map[string]int{}
			for i := range 400 {
				time.Sleep(time.Duration(random.Int64N(int64(time.Second))))
				client := draw(random, append(steady, []string{fmt.Sprintf("2001:db8:%x::1", i+1)})...)
				route := draw(random, routes...)
				kind := draw(random, "nobody", "nobody", "visitor", "visitor", "service", "wrong", "platform")
				sent := call{sender: kind + " " + draw(random, client...), path: route.path, isPreflight: random.IntN(5) == 0}
				sent.isFenced = kind == "service" && !sent.isPreflight && random.IntN(2) == 0

				limit := route.limit
				switch {
				case sent.isPreflight:
					limit *= 2
				case kind == "service" && route.auth != "off":
					limit = 0
				}
				count := fmt.Sprint(client[0], route.setBy, sent.isPreflight, time.Now().Unix()/60)
				isUsedUp := limit > 0 && forwarded[count] >= limit

				askedStore = false
				got := g.send(sent)
				isRefused := got.event.Limit == "ip_requests_per_minute"
				hasProject := kind == "visitor" || kind == "service"

				details := fmt.Sprintf("seed %d with\n%s%+v got %d %q after %d of %d", seed, policy, sent, got.status, got.text, forwarded[count], limit)
				switch {
				case got.status != http.StatusUnauthorized && isRefused != isUsedUp:
					t.Fatalf("%s; want a refusal exactly when the limit is used up", details)
				case askedStore && (isRefused || !hasProject):
					t.Fatalf("%s; it reached the store, want no store call", details)
				case isRefused:
					refusals++
				case got.status == http.StatusOK && limit > 0:
					forwarded[count]++
				}
			}
		})
	}

	if refusals < 1000 {
		t.Errorf("only %d requests were refused, want 1000 or more", refusals)
	}
}

func TestAddressLimit_WarnsHourlyAboutAProxy(t *testing.T) {
	InBubble(t, "routes: {/: {auth: off, ip_requests_per_minute: 1}}", func(t *testing.T, g *LimitedGateway) {
		for _, step := range []struct {
			after time.Duration
			from  string
			want  int // warnings so far
		}{{0, "192.0.2.1", 0}, {0, "10.0.0.1", 1}, {59 * time.Minute, "10.0.0.2", 1}, {time.Minute, "192.0.2.1 198.51.100.1", 2}} {
			g.sleep(step.after)
			g.admitted(3, call{sender: "nobody " + step.from, path: "/"})
			if got := strings.Count(g.log.String(), "GATEWAY_TRUSTED_PROXIES"); got != step.want {
				t.Errorf("after refusing %s, the log has %d warnings, want %d", step.from, got, step.want)
			}
		}
	})
}
