package proxy_test

import (
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

func TestHeaders_PassBothWays(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		for name, values := range r.Header {
			w.Header()["Received-"+name] = values
		}
		maps.Copy(w.Header(), map[string][]string{
			"Set-Cookie": {"a=1; Path=/", "a=2; Path=/b"}, "Content-Type": {"x/y; z"}, "Server": {"up"}, "Vary": {"a", "b"}, "Content-Encoding": {"x, y"},
			"Cache-Control": {"no-cache"}, "Www-Authenticate": {"Basic", "Digest"},
		})
	})
	g := startGateway(t, upstream)
	response := g.get("/", `Cookie: a="b c"; d; e=f;;`, "Cookie: g=h", "User-Agent: ü", "Accept: a", "Accept: b", "Accept-Encoding: gzip", "X-Empty:", "Content-Type: q", "Referer: http://x",
		"X-HTTP-Method-Override: DELETE", "X-Original-Filename: a.txt")
	for name, want := range map[string]string{
		"Received-Cookie": `a="b c"; d; e=f;;|g=h`, "Received-User-Agent": "ü", "Received-Accept": "a|b", "Received-Accept-Encoding": "gzip",
		"Received-X-Empty": "", "Received-Content-Type": "q", "Received-Referer": "http://x",
		"Received-X-Http-Method-Override": "DELETE", "Received-X-Original-Filename": "a.txt",
		"Set-Cookie": "a=1; Path=/|a=2; Path=/b", "Content-Type": "x/y; z", "Server": "up", "Vary": "a, b, Authorization", "Content-Encoding": "x, y",
		"Cache-Control": "no-cache", "Www-Authenticate": "Basic|Digest",
	} {
		if values, found := response.Header[name]; !found || strings.Join(values, "|") != want {
			t.Errorf("header %s: got %q, want %q", name, values, want)
		}
	}
}

func TestHeaders_HopByHopAreRemoved(t *testing.T) {
	t.Parallel()
	received := make(chan http.Header, 1)
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		received <- r.Header
		for name, value := range map[string]string{
			"Connection": "keep-alive, X-Named", "X-Named": "a", "Keep-Alive": "timeout=1", "Proxy-Authenticate": "Basic", "Upgrade": "h2c", "X-Kept": "b",
		} {
			w.Header().Set(name, value)
		}
	})
	response := startGateway(t, upstream).get("/", "Connection: x-named , Keep-Alive", "Connection: X-Other", "X-Named: a", "X-Other: b", "X-Kept: c", "Keep-Alive: timeout=1",
		"Proxy-Connection: keep-alive", "Proxy-Authorization: Basic abc", "TE: trailers", "Trailer: X-T", "Upgrade: h2c", "HTTP2-Settings: AAA", "Expect: 100-continue")
	request := receive(t, received, "the request")
	for _, name := range []string{
		"Connection", "X-Named", "X-Other", "Keep-Alive", "Proxy-Connection", "Proxy-Authorization", "Te", "Trailer", "Upgrade", "Http2-Settings", "Expect",
		"User-Agent", "Accept-Encoding", // not sent by the client, so the gateway must not add them
	} {
		if len(request[name]) > 0 {
			t.Errorf("the upstream received %s: %q", name, request[name])
		}
	}
	for _, name := range []string{"X-Named", "Keep-Alive", "Proxy-Authenticate", "Upgrade"} {
		if len(response.Header[name]) > 0 {
			t.Errorf("the client received %s: %q", name, response.Header[name])
		}
	}
	if request.Get("X-Kept") != "c" || response.Header.Get("X-Kept") != "b" {
		t.Errorf("X-Kept was lost: request %v, response %v", request, response.Header)
	}
}

func TestHeaders_RemovesTheUserHeadersOfLoginProxies(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)

	for _, name := range []string{"Remote-User", "REMOTE_USER", "Remote-Groups", "X-Remote-User", "X-Auth-Request-Email", "X-WEBAUTH-USER", "X-authentik-username"} {
		g.get("/", name+": admin")
		if _, headers := parseHead(receive(t, heads, "the request")); headers[strings.ToLower(name)] != nil {
			t.Errorf("a client sent %s: it was forwarded, want it removed", name)
		}
	}
}

// Some frameworks trust these headers unconditionally.
func TestHeaders_FiltersThoseThatFrameworksTrust(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	fromTrusted := []string{
		"True-Client-IP", "X-Client-IP", "Client-IP", "X-Cluster-Client-IP", "CF-Connecting-IP", "Fastly-Client-IP", "Fly-Client-IP", "X-Remote-Addr", "X-Forwarded-User", "X-Forwarded-Prefix", "x_client_ip",
	}
	never := []string{"SCRIPT_NAME", "Script-Name", "PATH_INFO", "path.info", "Proxy", "PROXY", "_Proxy"}
	var sent []string
	for _, name := range append(never, fromTrusted...) {
		sent = append(sent, name+": x")
	}
	for _, trusted := range []configs.Networks{nil, {netip.MustParsePrefix("127.0.0.0/8")}} {
		startGateway(t, upstream, func(s *configs.Settings) {
			s.TrustedProxies = trusted
			s.TrustedHeaders = slices.Concat(fromTrusted, never)
		}).get("/", sent...)
		_, headers := parseHead(receive(t, heads, "the request"))
		for _, name := range fromTrusted {
			if _, passed := headers[strings.ToLower(name)]; passed != (trusted != nil) {
				t.Errorf("with trusted proxies %v: %s forwarded = %t, want %t", trusted, name, passed, !passed)
			}
		}
		for _, name := range never {
			if _, passed := headers[strings.ToLower(name)]; passed {
				t.Errorf("with trusted proxies %v: %s was forwarded, want it removed", trusted, name)
			}
		}
	}
}

func TestHeaders_XForwardedValuesComeOnlyFromTrustedProxies(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	listed := []string{"x-forwarded-host", "X-Forwarded-Port", "X-Real-IP", "X-Original-URL", "X-Rewrite-URL"}
	sent := []string{
		"X-Forwarded-For: 203.0.113.9, 198.51.100.1", "X-Forwarded-Proto: HTTPS", "X-Forwarded-Host: www.example", "Forwarded: for=203.0.113.9",
		"X-Forwarded-Port: 443", "X-Real-IP: 203.0.113.9", "X_Forwarded_For: 203.0.113.9", "x.forwarded.proto: wss", "Connection: X-Forwarded-For",
		"X-Original-URL: /locks/a", "X_Rewrite_URL: /locks/a",
	}
	for name, c := range map[string]struct {
		settings func(*configs.Settings)
		sent     []string
		want     map[string]string
	}{
		"from a client": {trusting("10.0.0.0/8", listed...), sent, map[string]string{
			"x-forwarded-for": "127.0.0.1", "x-forwarded-proto": "http", "x-forwarded-host": "api.example", "x-forwarded-port": "", "x-real-ip": "",
			"x-original-url": "", "x_rewrite_url": "",
		}},
		"from a trusted proxy": {trusting("127.0.0.0/8"), sent, map[string]string{
			"x-forwarded-for": "198.51.100.1, 127.0.0.1", "x-forwarded-proto": "https", "x-forwarded-host": "api.example", "x-forwarded-port": "", "x-real-ip": "",
			"x-original-url": "", "x_rewrite_url": "",
		}},
		"listed, from a trusted proxy": {trusting("127.0.0.0/8", listed...), sent, map[string]string{
			"x-forwarded-for": "198.51.100.1, 127.0.0.1", "x-forwarded-proto": "https", "x-forwarded-host": "www.example", "x-forwarded-port": "443", "x-real-ip": "203.0.113.9",
			"x-original-url": "/locks/a", "x_rewrite_url": "",
		}},
		"invalid, from a trusted proxy": {trusting("127.0.0.0/8", listed...), []string{"X-Forwarded-Proto: gopher", "X-Forwarded-Host: a/b"}, map[string]string{
			"x-forwarded-for": "127.0.0.1", "x-forwarded-proto": "http", "x-forwarded-host": "api.example",
		}},
	} {
		startGateway(t, upstream, c.settings).get("/", c.sent...)
		_, headers := parseHead(receive(t, heads, name))
		for header, want := range c.want {
			if got := strings.Join(headers[header], "|"); got != want {
				t.Errorf("%s: %s is %q, want %q", name, header, got, want)
			}
		}
		for _, header := range []string{"forwarded", "x_forwarded_for", "x.forwarded.proto"} {
			if len(headers[header]) > 0 {
				t.Errorf("%s: %s was forwarded", name, header)
			}
		}
	}
}
