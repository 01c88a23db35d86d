package h2test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
)

// Transport returns a transport that speaks only HTTP/2, without TLS.
func Transport(t testing.TB) *http.Transport {
	transport := &http.Transport{Protocols: new(http.Protocols), DisableCompression: true}
	transport.Protocols.SetUnencryptedHTTP2(true)
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

// Bridge starts a proxy that forwards HTTP/1.1 requests to address over HTTP/2 with minimal changes, and returns the
// proxy's address. It lets tests written for HTTP/1.1 run over HTTP/2 too.
func Bridge(t testing.TB, address string) string {
	proxy := &httputil.ReverseProxy{
		Transport: Transport(t), FlushInterval: -1, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug),
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL = &url.URL{Scheme: "http", Host: address, Opaque: r.In.RequestURI}
			if strings.HasPrefix(r.In.RequestURI, "//") { // Go would prepend the scheme to an opaque URL that starts with two slashes
				r.Out.URL = r.In.URL.ResolveReference(&url.URL{})
				r.Out.URL.Scheme = "http"
				r.Out.URL.Host = address
			}

			for name, values := range r.In.Header {
				if strings.Contains(name, "Forwarded") { // ReverseProxy strips these
					r.Out.Header[name] = values
				}
			}
		},
	}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex() // can't fail for HTTP/1.1
		w.Header()["Content-Type"] = nil                     // disable content sniffing
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	return server.Listener.Addr().String()
}
