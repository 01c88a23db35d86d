package assembly_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestFixedHeaders_AreAddedToTheGatewaysOwnResponses(t *testing.T) {
	t.Parallel()
	s := newProxyFixture(t, serveContent, "routes: {/: {auth: required}}\nresponse_headers: {X-Frame-Options: DENY, Cache-Control: max-age=60}", nil)

	for line, cacheControl := range map[string]string{
		"GET /orders HTTP/1.1":  "max-age=60",
		"GET /locks/a HTTP/1.1": "no-store",
		"not HTTP":              "max-age=60",
	} {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", strings.TrimPrefix(s.url, "http://"))
		must(t, err)
		_, _ = io.WriteString(conn, line+"\r\nHost: x\r\n\r\n")
		got, err := http.ReadResponse(bufio.NewReader(conn), nil)
		must(t, err)
		_ = conn.Close()

		if got.Header.Get("X-Frame-Options") != "DENY" || !slices.Equal(got.Header["Cache-Control"], []string{cacheControl}) {
			t.Errorf("%s got %d with %v; want X-Frame-Options, and Cache-Control: %s", line, got.StatusCode, got.Header, cacheControl)
		}
	}
}

func TestEmbedding_WarnsOnceAboutFieldsThatNeedServe(t *testing.T) {
	log := &testkit.Log{}
	g := open(t, gateway.Config{
		Store: newStore(t), Secret: secret, PolicyFile: writePolicy(t, "compress: true\nsend_real_ip: true\nresponse_headers: {Server: ''}"),
		Logger: log.Logger(),
	})

	g.Handler()
	g.Guard()
	for _, field := range []string{"compress", "send_real_ip", "response_headers"} {
		if got := log.Count(field + ": has no effect on Handler"); got != 1 {
			t.Errorf("after calling Handler and Guard: got %d warnings about %s, want 1:\n%s", got, field, log)
		}
	}
}

func TestEmbedding_WarnsAboutHTTP2(t *testing.T) {
	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret, "GATEWAY_HTTP2": "true"})
	must(t, err)
	log := &testkit.Log{}
	g := open(t, gateway.Config{Store: newStore(t), Settings: &settings, Logger: log.Logger()})

	before := log.Count("GATEWAY_HTTP2")
	g.Handler()
	if got := log.Count("GATEWAY_HTTP2: has no effect on Handler"); before != 0 || got != 1 {
		t.Errorf("got %d warnings before calling Handler and %d after; want 0 and 1:\n%s", before, got, log)
	}
}
