package proxy_test

import (
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestFixedHeaders_ReplaceAPIHeaders(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Server"] = []string{"old/1.0"}
		w.Header()["X-Frame-Options"] = []string{"SAMEORIGIN", "ALLOWALL"}
		w.Header()["Cache-Control"] = r.Header["Answer"]
	}))
	g.setPolicy(`response_headers: {server: "", X-Frame-Options: DENY, Referrer-Policy: no-referrer, Cache-Control: max-age=60}`)

	for _, c := range []struct{ fromAPI, want []string }{
		{nil, []string{"max-age=60"}},
		{[]string{"no-cache"}, []string{"max-age=60"}},
		{[]string{"max-age=5, Private"}, []string{"max-age=5, Private"}},
		{[]string{`private="Set-Cookie"`}, []string{`private="Set-Cookie"`}},
		{[]string{"max-age=0", "no-store"}, []string{"max-age=0", "no-store"}},
	} {
		var lines []string
		for _, value := range c.fromAPI {
			lines = append(lines, "Answer: "+value)
		}

		got := g.get("/", lines...).Header
		for name, want := range map[string][]string{
			"Server": nil, "X-Frame-Options": {"DENY"}, "Referrer-Policy": {"no-referrer"}, "Cache-Control": c.want,
		} {
			if !slices.Equal(got[name], want) {
				t.Errorf("the API sent Cache-Control %q, and the client got %s %q; want %q", c.fromAPI, name, got[name], want)
			}
		}
	}
}

func TestFixedHeaders_NoStoreAlwaysWins(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Cache-Control"] = r.Header["Answer"]
	}))
	const fixed = "max-age=0, No-Store"
	g.setPolicy(`response_headers: {Server: "", cache-control: "` + fixed + `"}`)

	for _, fromAPI := range []string{"max-age=0, private, must-revalidate", "no-cache, private", "no-store", "public"} {
		if got := g.get("/", "Answer: "+fromAPI).Header["Cache-Control"]; !slices.Equal(got, []string{fixed}) {
			t.Errorf("the API sent Cache-Control %q, and the client got %q; want only the fixed %q", fromAPI, got, fixed)
		}
	}
}

func TestFixedHeaders_RemoveInterimHeadersAndTrailers(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		_, _ = conn.Read(make([]byte, 4096))
		_, _ = io.WriteString(conn, "HTTP/1.1 103 Early Hints\r\nServer-Timing: db\r\n\r\n"+
			"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nServer-Timing: db\r\nX-Rows: 5\r\n\r\n")
	}))
	g.setPolicy(`response_headers: {Server-Timing: ""}`)

	client := g.connect()
	client.write(requestText("GET /", "Connection: close"))
	got, err := io.ReadAll(client.r)
	if err != nil || strings.Contains(string(got), "Server-Timing") || !strings.Contains(string(got), "X-Rows: 5") {
		t.Errorf("the client got %q, %v; want the trailer X-Rows, and no Server-Timing", got, err)
	}
}

func TestFixedHeaders_AreAddedToWebSocketHandshake(t *testing.T) {
	t.Parallel()
	upstream, _ := startWebSocketUpstream(t)
	g := startGateway(t, upstream)
	g.setPolicy("response_headers: {Strict-Transport-Security: max-age=60}")

	client := g.connect()
	client.write(webSocketRequest)
	if head := readHead(client.r); !strings.Contains(head, "\r\nStrict-Transport-Security: max-age=60\r\n") {
		t.Errorf("a WebSocket began with %q, want the fixed header in it", head)
	}
}

func TestRealIP_ReplacesEverySpelling(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream, trusting("127.0.0.1/32", "X-Real-IP", "x_real_ip"))
	g.setPolicy("send_real_ip: true")

	g.get("/", "X-Forwarded-For: 2001:db8::7", "X-Real-IP: 192.0.2.1", "x_real_ip: 192.0.2.1")
	head := receive(t, heads, "the request")
	if !strings.Contains(head, "\r\nX-Real-IP: 2001:db8::7\r\n") || strings.Contains(head, "192.0.2.1") {
		t.Errorf("a trusted proxy reported 2001:db8::7, and the API got %q; want only that address in X-Real-IP", head)
	}
}
