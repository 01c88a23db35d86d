package assembly_test

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
)

var (
	wellFormedLine = regexp.MustCompile("^[-\\w!#$%&'*+.^`|~]+ /[^\\x00-\\x20\\x7f#]* HTTP/1\\.[01]$")
	protectedPath  = regexp.MustCompile(`^/(admin|locks)(/|$)`)
	fuzzProxies    = netip.MustParsePrefix("127.0.0.0/8")
)

// FuzzForwardedRequest checks that no request line gets an unauthenticated client to a protected path, and that only
// trusted proxies decide which address the API sees.
func FuzzForwardedRequest(f *testing.F) {
	for _, line := range []string{
		"POST /a%2Fb?c=%zz HTTP/1.0", "HEAD / HTTP/1.1", "PROPFIND /a;b HTTP/1.1", "GET /admin HTTP/1.1", "GET /a/../%61dmin HTTP/1.1",
		"GET //LOCKS/a HTTP/1.1", "DELETE /locks/a HTTP/1.1", "GET http://localhost/admin HTTP/1.1", "OPTIONS * HTTP/1.1",
		"GET /a#b HTTP/1.1", "GET /a b HTTP/1.1", "GET  / HTTP/1.1", "GET /\x00 HTTP/1.1", "G\rT / HTTP/1.1", "GET / HTTP/1.2", "GET /", "",
	} {
		f.Add(line, "192.0.2.1")
	}
	for _, claimed := range []string{
		"192.0.2.1, 192.0.2.2:80, 127.0.0.2", "192.0.2.1\n127.0.0.2", "[2001:db8::1%eth0]:80", "::ffff:127.0.0.2", "192.0.2.1, unknown", ",", "\x00", "",
	} {
		f.Add("GET / HTTP/1.1", claimed)
	}

	api := &recordingAPI{}
	upstream := httptest.NewServer(api)
	f.Cleanup(upstream.Close)
	policy := writePolicy(f, "send_real_ip: true\nroutes: {/: {auth: off}, /admin: {auth: {roles: [service_role]}}}")
	trusting := func(proxies string) rawClient {
		return startFuzzGateway(f, map[string]string{
			"GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_POLICY_FILE": policy, "GATEWAY_TRUSTED_PROXIES": proxies,
		})
	}
	untrusted := trusting("192.0.2.0/24")
	proxy := trusting(fuzzProxies.String())

	f.Fuzz(func(t *testing.T, line, claimed string) {
		forged := headerLines("Forwarded", claimed) + headerLines("X-Real-IP", claimed)
		if strings.Contains(line, "\n") || len(line+forged) > maxFuzzInput {
			return
		}

		if got := api.hopsOf(t, untrusted, line, forged+headerLines("X-Forwarded-For", claimed)); got != "" && got != "127.0.0.1" {
			t.Errorf("an untrusted peer claimed %q: the API got %q, want only the peer's address", claimed, got)
		}

		// A proxy appends its client's address to whatever that client sent, on the same line or a new one.
		for _, reported := range []string{claimed + ", 203.0.113.9", claimed + "\n203.0.113.9"} {
			const want = "203.0.113.9, 127.0.0.1"
			if got := api.hopsOf(t, proxy, line, forged+headerLines("X-Forwarded-For", reported)); got != "" && got != want {
				t.Errorf("a proxy reported %q: the API got %q, want %q", reported, got, want)
			}
		}

		if got := api.hopsOf(t, proxy, line, headerLines("X-Forwarded-For", claimed)); got != "" && !isClientThenProxies(got) {
			t.Errorf("a proxy reported %q: the API got %q, want plain addresses, all trusted except the first", claimed, got)
		}
	})
}

func isClientThenProxies(hops string) bool {
	for i, hop := range strings.Split(hops, ", ") {
		address, err := netip.ParseAddr(hop)
		if err != nil || address != address.Unmap().WithZone("") {
			return false
		}
		if i > 0 && !fuzzProxies.Contains(address) {
			return false
		}
	}
	return true
}

// recordingAPI is an upstream that keeps its last request.
type recordingAPI struct{ last atomic.Pointer[http.Request] }

func (a *recordingAPI) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	a.last.Store(r.Clone(r.Context()))
}

// hopsOf sends a request and checks that it's either refused or forwarded unchanged. It returns the X-Forwarded-For
// header that the API got, or "" after a refusal.
func (a *recordingAPI) hopsOf(t *testing.T, client rawClient, line, headers string) string {
	t.Helper()
	got := client.send(t, line, headers, "")
	seen := a.last.Swap(nil)

	if !wellFormedLine.MatchString(line) && !got.isRefusal() {
		t.Fatalf("the malformed line %q: got %s, want a 4xx from the gateway", line, got)
	}
	if seen == nil {
		if got.status/100 != 4 || got.status == http.StatusTooManyRequests {
			t.Fatalf("%q with headers %q didn't reach the API: got %s, want a 4xx about the request", line, headers, got)
		}
		return ""
	}

	if got.status != http.StatusOK || !strings.HasPrefix(line, seen.Method+" "+seen.RequestURI+" ") {
		t.Errorf("%q: got %s, and the API got %s %q, want 200 and the same method and target", line, got, seen.Method, seen.RequestURI)
	}
	if resolved := path.Clean(strings.ToLower(seen.URL.Path)); protectedPath.MatchString(resolved) {
		t.Errorf("%q reached the API as %q, want a refusal", line, resolved)
	}

	hops := strings.Join(seen.Header.Values("X-Forwarded-For"), ", ")
	first, _, _ := strings.Cut(hops, ", ")
	if first == "" || strings.Join(seen.Header.Values("X-Real-IP"), ", ") != first || seen.Header.Get("Forwarded") != "" {
		t.Errorf("with headers %q: the API got %q, want the client's address in X-Real-IP, and no Forwarded", headers, seen.Header)
	}
	return hops
}
