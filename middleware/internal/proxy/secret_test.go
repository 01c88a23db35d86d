package proxy_test

import (
	"bufio"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

const upstreamSecret = "only-for-the-api-only-for-the-api"

func withUpstreamSecret(s *configs.Settings) {
	_ = s.UpstreamSecret.UnmarshalText([]byte(upstreamSecret)) // never fails
}

func TestSecret_IsSentOnlyByTheGateway(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	with, without := startGateway(t, upstream, withUpstreamSecret), startGateway(t, upstream)
	with.setPolicy("routes: {/a: {send_secret: true}, /closed: {auth: required, send_secret: true}}")
	forged := []string{"X-Volcano-Gateway-Secret: mine", "x_volcano.gateway_SECRET: mine"}
	ours := []string{"X-Volcano-Gateway-Secret: " + upstreamSecret}

	for _, c := range []struct {
		gateway       *gateway
		line, headers string
		want          []string
	}{
		{with, "GET /a", "Accept: */*", ours},
		{with, "GET /a", "Connection: X-Volcano-Gateway-Secret", ours},
		{with, "GET /a", "Connection: Upgrade\r\nUpgrade: websocket", ours},
		{with, "OPTIONS /closed", "Origin: http://app.test\r\nAccess-Control-Request-Method: GET", ours},
		{with, "TRACE /a", "Accept: */*", nil},
		{with, "trace /a", "Accept: */*", nil},
		{with, "GET /other", "Accept: */*", nil},
		{without, "GET /a", "Accept: */*", forged},
	} {
		c.gateway.do(requestText(c.line, forged[0], c.headers, forged[1]))

		lines := strings.Split(receive(t, heads, "the request"), "\r\n")
		got := slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(strings.ToLower(line), "secret:") })
		if !slices.Equal(got, c.want) {
			t.Errorf("%s with %q: the API got %q, want %q", c.line, c.headers, got, c.want)
		}
	}
}

func TestSecret_IsRemovedFromResponses(t *testing.T) {
	t.Parallel()
	const echo = "X-Volcano-Gateway-Secret: " + upstreamSecret + "\r\nX_VOLCANO_GATEWAY_SECRET: " + upstreamSecret + "\r\nX-Other: kept\r\n\r\n"
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_, _ = io.WriteString(conn, "HTTP/1.1 103 Early Hints\r\n"+echo+"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n"+echo+"2\r\nok\r\n0\r\n"+echo)
	}), withUpstreamSecret)

	client := g.connect()
	client.write(requestText("GET /", "Connection: close"))
	all, err := io.ReadAll(client.r)
	if got := string(all); err != nil || strings.Contains(got, upstreamSecret) || strings.Count(got, "X-Other: kept") < 2 {
		t.Errorf("the client got this and the error %v, want the other headers without the secret:\n%s", err, got)
	}
}
