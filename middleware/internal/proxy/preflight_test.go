package proxy_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

func TestPreflight_ResponseKeepsOnlyWhatABrowserNeeds(t *testing.T) {
	t.Parallel()
	const headers = "access-control-allow-origin: *\r\nVary: Origin\r\nAllow: GET\r\nSet-Cookie: secret\r\nETag: secret\r\nContent-Type: secret\r\n"
	large := strings.Repeat("secret", 10_000)
	for name, response := range map[string]string{
		"a small body":  "HTTP/1.1 200 secret\r\n" + headers + "Content-Length: 6\r\n\r\nsecret",
		"a large body":  fmt.Sprintf("HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s", headers, len(large), large),
		"trailers":      "HTTP/1.1 200 OK\r\n" + headers + "Transfer-Encoding: chunked\r\nTrailer: secret\r\n\r\n6\r\nsecret\r\n0\r\nsecret: 1\r\n\r\n",
		"early hints":   "HTTP/1.1 103 Early Hints\r\nLink: secret\r\n\r\nHTTP/1.1 204 No Content\r\n" + headers + "\r\n",
		"a redirect":    "HTTP/1.1 302 Found\r\n" + headers + "Location: /secret\r\nContent-Length: 0\r\n\r\n",
		"event streams": "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n" + headers + "\r\ndata: secret\n\n",
	} {
		g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
			for r := bufio.NewReader(conn); readHead(r) != ""; {
				_, _ = io.WriteString(conn, response)
			}
		}), func(s *configs.Settings) { s.ProxyAuth = configs.ProxyAuthRequired })
		client := g.connect()
		for range 2 { // the second request shows that neither connection has leftover bytes
			client.write("OPTIONS /orders HTTP/1.1\r\nHost: x\r\nOrigin: http://app.test\r\nAccess-Control-Request-Method: GET\r\n\r\n")
			head := readHead(client.r)
			line, got := parseHead(head)
			status := strings.Fields(line)[1]
			isKept := strings.Contains(response, "HTTP/1.1 "+status) && status != "103" && len(got["access-control-allow-origin"])+len(got["vary"])+len(got["allow"]) == 3
			hasNoBody := status == fmt.Sprint(http.StatusNoContent) || fmt.Sprint(got["content-length"]) == "[0]"
			if !isKept || !hasNoBody || strings.Contains(head, "secret") {
				t.Errorf("%s: want the upstream's status, its CORS, Vary and Allow headers, and no body or secret; got:\n%s", name, head)
			}
		}
	}
}

func TestPreflight_IsRefusedUnlessItsRequestIsPublic(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}), func(s *configs.Settings) {
		s.ProxyAuth, s.ProxyPreflight = "", "" // the defaults
	})
	g.setPolicy(`routes:
  /: {api_ignores_method_field: true}
  GET /posts/*: {auth: off}
  /optional: {auth: optional}
  /web: {auth: {roles: [anon]}}
  /forward: {preflight: forward}`)

	for _, c := range []struct {
		method, path string
		want         int
	}{
		{method: "DELETE", path: "/delete.php", want: http.StatusUnauthorized},
		{method: "GET", path: "/web", want: http.StatusUnauthorized},
		{method: "DELETE", path: "/posts/7", want: http.StatusUnauthorized},
		{method: "GET", path: "/posts/7", want: http.StatusOK},
		{method: "DELETE", path: "/optional", want: http.StatusOK},
		{method: "DELETE", path: "/forward", want: http.StatusOK},
	} {
		got := g.do(requestText("OPTIONS "+c.path, "Origin: http://app.test", "Access-Control-Request-Method: "+c.method))
		if got.StatusCode != c.want {
			t.Errorf("preflight for %s %s: got status %d, want %d", c.method, c.path, got.StatusCode, c.want)
		}
		if c.want == http.StatusUnauthorized && !strings.Contains(got.body, "set 'cors'") {
			t.Errorf("preflight for %s %s: got %s, want advice to set cors", c.method, c.path, got.body)
		}
	}
}
