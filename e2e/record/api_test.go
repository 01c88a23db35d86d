package record

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"
)

// These headers give the API's /loop and /app endpoints a URL to pass the request on to, and a key to call it with.
const (
	callbackHeader    = "X-Callback"
	callbackKeyHeader = "X-Callback-Key"
)

// startAPI starts the gateway's upstream and returns its URL.
func startAPI(t *testing.T) string {
	api := httptest.NewServer(http.HandlerFunc(serveAPI))
	t.Cleanup(api.Close)
	return api.URL
}

// hello is a body that reports no cost.
const hello = `{"text":"hello"}`

func serveAPI(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")

	switch r.URL.Path {
	case "/fail":
		w.WriteHeader(http.StatusInternalServerError)
	case "/crash":
		panic(http.ErrAbortHandler) // closes the connection without a response
	case "/export":
		<-r.Context().Done()
	case "/download":
		_, _ = io.Copy(w, rand.Reader) // until the gateway disconnects
	case "/imports/7", "/uploads":
		_, _ = io.Copy(io.Discard, r.Body) // fails if the gateway aborts the upload
	case "/loop", "/app":
		(&httputil.ReverseProxy{Rewrite: callBack}).ServeHTTP(w, r)
	case "/answer":
		fmt.Fprint(w, `{"input_tokens":4,"output_tokens":2}`)
	case "/answer/plain":
		w.Header().Set("Content-Length", strconv.Itoa(len(hello)))
		_ = http.NewResponseController(w).Flush()
		time.Sleep(50 * time.Millisecond) // too late to be sent with the head, but too soon to count as a stream
		fmt.Fprint(w, hello)
	case "/answer/stream":
		sendEvents(w, hello, "[DONE]")
	case "/chat":
		sendEvents(w, hello, `{"total_tokens":10}`)
	case "/chat/lowered":
		sendEvents(w, `{"total_tokens":12}`, `{"total_tokens":7}`)
	case "/chat/long":
		for r.Context().Err() == nil {
			sendEvents(w, hello)
		}
	default:
		fmt.Fprint(w, hello)
	}
}

func sendEvents(w http.ResponseWriter, events ...string) {
	w.Header().Set("Content-Type", "text/event-stream")
	for _, event := range events {
		fmt.Fprintf(w, "data: %s\n\n", event)
		_ = http.NewResponseController(w).Flush() // fails once the gateway has been killed
		time.Sleep(300 * time.Millisecond)
	}
}

func callBack(r *httputil.ProxyRequest) {
	r.SetURL(&url.URL{Scheme: "http", Host: strings.TrimPrefix(r.In.Header.Get(callbackHeader), "http://")})
	r.Out.Header.Set("Authorization", "Bearer "+r.In.Header.Get(callbackKeyHeader))
}
