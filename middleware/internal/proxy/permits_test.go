package proxy_test

import (
	"net/http"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestPermit_IsKeptUntilTheResponseEnds(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/socket":
			testkit.ServeWebSocket(t, w)
		case "/download":
			w.Header().Set("Content-Length", "100000")
			flush(w)
			<-r.Context().Done()
		default:
			serveEvents(w, r)
		}
	})
	g := startGateway(t, upstream)
	g.setPolicy("default: {concurrent_requests: 1}")
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole})

	for name, request := range map[string]string{
		"an event stream":    requestText("GET /events", key),
		"a download":         requestText("GET /download", key),
		"a WebSocket":        requestText("GET /socket", key, "Connection: Upgrade", "Upgrade: websocket"),
		"an HTTP/1.0 stream": "GET /events HTTP/1.0\r\n" + key + "\r\n\r\n",
	} {
		holder := g.connect()
		holder.write(request)
		readHead(holder.r)
		g.get("/", key).want(t, "a request during "+name, "429")

		_ = holder.Close()
		testkit.Eventually(t, name+" releases its permit", func() bool { return g.get("/", key).StatusCode == http.StatusOK })
	}
}
