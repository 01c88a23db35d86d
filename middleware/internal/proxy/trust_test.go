package proxy_test

import (
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func trusting(network string, headers ...string) func(*configs.Settings) {
	return func(s *configs.Settings) {
		s.TrustedProxies = configs.Networks{netip.MustParsePrefix(network)}
		s.TrustedHeaders = headers
	}
}

func TestTrustedHeaders_OnlyListedOnesPass(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	sent := []string{"x-real-ip", "x_real_ip", "x-forwarded-user", "x-own-user", "x-other"}
	for want, option := range map[string]func(*configs.Settings){
		"x-own-user x-other":                  trusting("127.0.0.0/8"),
		"x-real-ip x-own-user x-other":        trusting("127.0.0.0/8", "X-Real-IP", "X-Own-User"),
		"x-forwarded-user x-own-user x-other": trusting("127.0.0.0/8", "X-Forwarded-User"),
		"x-real-ip x-other":                   trusting("127.0.0.0/8", "X-Real-IP", "-X-Own-User"),
		"x-other":                             trusting("10.0.0.0/8", "X-Real-IP", "X-Own-User"),
	} {
		startGateway(t, upstream, option).get("/", strings.Join(sent, ": a\r\n")+": a")
		_, headers := parseHead(receive(t, heads, "the request"))
		var got []string
		for _, name := range sent {
			if headers[name] != nil {
				got = append(got, name)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the upstream got headers %v, want %s", got, want)
		}
	}
}

func TestTrustedHeaders_ClientCannotRemoveThemWithConnection(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	startGateway(t, upstream, trusting("127.0.0.0/8", "X-Real-IP")).get("/", "Connection: X-Real-IP, X-Hop", "X-Real-IP: a", "X-Hop: a")
	if _, headers := parseHead(receive(t, heads, "the request")); headers["x-real-ip"] == nil || headers["x-hop"] != nil {
		t.Errorf("the upstream got headers %v, want X-Real-IP but not X-Hop", headers)
	}
}

func TestForwarded_RepeatedValuesAreUsedOnlyIfTheyAgree(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream, trusting("127.0.0.0/8", "X-Forwarded-Host"))
	for sent, want := range map[string]string{
		"X-Forwarded-Proto: https\r\nX-Forwarded-Proto: https\r\nX-Forwarded-Host: a\r\nX-Forwarded-Host: a": "https a",
		"X-Forwarded-Proto: https, HTTPS\r\nX-Forwarded-Host: a, b":                                          "https api.example",
		"X-Forwarded-Proto: https, http":                                                                     "http api.example",
	} {
		g.get("/", sent)
		_, headers := parseHead(receive(t, heads, "the request"))
		if got := strings.Join(append(headers["x-forwarded-proto"], headers["x-forwarded-host"]...), " "); got != want {
			t.Errorf("%q: got %s, want %s", sent, got, want)
		}
	}
}

func TestInstances_FailingInstanceGetsFewRequests(t *testing.T) {
	t.Parallel()
	var failed atomic.Int64
	failing := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		failed.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	g := startGateway(t, "")
	g.setPolicy("routes: {/: {upstream: [%q, %q]}}", startUpstream(t, http.NotFound), failing)

	requests := int64(0)
	testkit.Eventually(t, "the instance counts as failing", func() bool {
		requests++
		g.get("/")
		return g.proxy.Instances()[1].State == "failing"
	})
	if state := g.proxy.Instances()[0].State; state != "up" || failed.Load() != 3 {
		t.Errorf("got %d failures in %d requests with the healthy instance %s, want 3 failures and that instance up", failed.Load(), requests, state)
	}
}

func TestInstances_InstanceThatClosesNewConnectionsIsSkipped(t *testing.T) {
	t.Parallel()
	for method, want := range map[string]int{"GET": http.StatusNotFound, "POST": http.StatusBadGateway} {
		var arrived atomic.Int64
		closing := startUpstream(t, func(http.ResponseWriter, *http.Request) {
			arrived.Add(1)
			panic(http.ErrAbortHandler)
		})
		g := startGateway(t, "")
		g.setPolicy("routes: {/: {upstream: [%q, %q]}}", startUpstream(t, http.NotFound), closing)

		var status int
		testkit.Eventually(t, "the instance gets a request", func() bool {
			status = g.do(method + " / HTTP/1.1\r\nHost: x\r\n\r\n").StatusCode
			return arrived.Load() > 0
		})
		if state := g.proxy.Instances()[1].State; status != want || state != "unreachable" {
			t.Errorf("%s: got status %d, want %d; got instance state %s, want unreachable", method, status, want, state)
		}
	}
}
