package proxy_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func TestQuota_LimitsForwardedRequests(t *testing.T) {
	t.Parallel()
	limited, unlimited := uuid.New(), uuid.New()
	now := time.Unix(1_800_000_000, 0)
	used := func(admitted bool, n int64) func() (store.Decision, error) {
		return func() (store.Decision, error) {
			return store.Decision{At: now, Quota: ratelimit.NewResult(admitted, 2, n, now)}, nil
		}
	}
	down := func() (store.Decision, error) { return store.Decision{}, store.ErrDown }
	for name, c := range map[string]struct {
		project   uuid.UUID
		policy    string
		decide    func() (store.Decision, error)
		status    int
		remaining string // X-RateLimit-Remaining
		counted   int    // number of store calls
		uncounted int64
	}{
		"within the limit":           {limited, "", used(true, 1), 200, "1", 1, 0},
		"over the limit":             {limited, "", used(false, 2), 429, "0", 1, 0},
		"no limit":                   {unlimited, "", nil, 200, "set by the upstream", 0, 0},
		"store unavailable: forward": {limited, "", down, 200, "1", 1, 1},
		"store unavailable: refuse":  {limited, ", when_store_unavailable: refuse", down, 503, "", 1, 0},
	} {
		for _, request := range []string{"GET /orders HTTP/1.1\r\n", "POST /orders HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 3\r\n"} {
			forwarded := 0
			upstream := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
				forwarded++
				w.Header().Set("X-RateLimit-Remaining", "set by the upstream")
			})
			parsed, err := policy.Parse("test", []byte("unlisted_projects: allow\nprojects: {"+limited.String()+": {requests_per_minute: 2"+c.policy+"}}"))
			if err != nil {
				t.Fatal(err)
			}
			g := startGateway(t, upstream, func(s *configs.Settings) { s.Policy = parsed })
			g.store.decide = c.decide
			client := g.connect()
			client.write(request + "Host: x\r\nAuthorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon, Project: c.project}) + "\r\n\r\n")
			if strings.HasPrefix(request, "POST") && c.status == http.StatusOK {
				client.want("HTTP/1.1 100 Continue\r\n\r\n")
				client.write("abc")
			}
			response := client.read(http.MethodGet)
			if response.StatusCode != c.status || (forwarded == 1) != (c.status == http.StatusOK) {
				t.Errorf("%s, %q: got status %d, forwarded %d times; want %d, forwarded once only if 200", name, request, response.StatusCode, forwarded, c.status)
			}
			if got := response.Header.Get("X-RateLimit-Remaining"); got != c.remaining || len(response.Header.Values("X-RateLimit-Remaining")) > 1 {
				t.Errorf("%s, %q: got X-RateLimit-Remaining %q, want only %q", name, request, got, c.remaining)
			}
			if len(g.store.commands) != c.counted || g.proxy.Uncounted() != c.uncounted {
				t.Errorf("%s, %q: got %d store calls and %d uncounted requests, want %d and %d",
					name, request, len(g.store.commands), g.proxy.Uncounted(), c.counted, c.uncounted)
			}
			for _, command := range g.store.commands {
				if command != (lockcore.Command{}) {
					t.Errorf("the store got lock command %+v, want none", command)
				}
			}
		}
	}
}

func TestQuota_MergesUpstreamRateLimitEntries(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header()["RateLimit"] = r.Header["Send"]
		w.Header()["ratelimit-policy"] = r.Header["Send"]
	}))
	g.setPolicy("default: {requests_per_minute: 9}")
	now := time.Unix(1_800_000_000, 0)
	g.store.decide = func() (store.Decision, error) {
		return store.Decision{At: now, Quota: ratelimit.NewResult(true, 9, 1, now)}, nil
	}
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon})

	for sent, kept := range map[string]string{
		`"tokens";r=5;t=1`:                      `, "tokens";r=5;t=1`,
		`"a"; r=5; pk=:YQ==:,"b, \"c";qu="x,y"`: `, "a"; r=5; pk=:YQ==:, "b, \"c";qu="x,y"`,
		`"a";r=1` + "\r\nSend: " + `"b";r=2`:    `, "a";r=1, "b";r=2`,
		`"requests";r=99, "a";r=1`:              `, "a";r=1`,
		`limit=100, remaining=50, reset=5`:      ``,
		`100;w=60`:                              ``,
		`"open;r=1`:                             ``,
		`"a";r=, "b" c, "d";R=1, "e";r=1`:       `, "e";r=1`,
	} {
		header := g.get("/", key, "Send: "+sent).Header
		for name, own := range map[string]string{"RateLimit": `"requests";r=8;t=60`, "RateLimit-Policy": `"requests";q=9;w=60`} {
			if got := header.Values(name); len(got) != 1 || got[0] != own+kept {
				t.Errorf("the upstream sent %s: %s, and the client got %s, want %s", name, sent, got, own+kept)
			}
		}
	}
}

func TestQuota_Upstream429KeepsItsOwnHeaders(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-RateLimit-Remaining", "0")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	g.setPolicy("default: {requests_per_minute: 9}")
	g.store.decide = func() (store.Decision, error) {
		return store.Decision{At: time.Now(), Quota: ratelimit.NewResult(true, 9, 1, time.Now())}, nil
	}
	header := g.get("/", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.Anon})).Header
	if header.Get("X-RateLimit-Remaining") != "0" || strings.Count(fmt.Sprint(header), "Ratelimit") != 1 {
		t.Errorf("upstream 429: got headers %v, want only the upstream's X-RateLimit-Remaining: 0 and none of the gateway's", header)
	}
}
