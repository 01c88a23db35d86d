package assembly_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

const listedOrigin = "https://app.example.com"

// FuzzPreflight sends OPTIONS requests without a credential to protected routes. The API may get one only if it can't
// mistake it for another request, and its response must stay private. A route with cors must allow no unlisted origin.
func FuzzPreflight(f *testing.F) {
	for _, origin := range []string{listedOrigin, listedOrigin + ".evil.example", "null\n" + listedOrigin, ""} {
		f.Add(origin, "PUT", "Access-Control-Request-Headers", "authorization", "", "")
	}
	for _, header := range [][2]string{
		{"X-HTTP-Method-Override", "DELETE"}, {"X_Http_Method", "DELETE"}, {"X-Volcano-Fence", "a=1"}, {"Upgrade", "websocket"}, {"Upgrade", "h2c"},
		{"Connection", "origin"}, {"Connection", "close, Access_Control_Request_Method"},
	} {
		f.Add(listedOrigin, "PUT", header[0], header[1], "", "")
	}
	f.Add(listedOrigin, "", "Accept", "*/*", "", "")
	f.Add(listedOrigin, "PUT", "Accept", "*/*", "a=1&%5Fmethod=DELETE", "")
	f.Add(listedOrigin, "PUT", "Accept", "*/*", "", "_method=DELETE")

	const private = "private data"
	api := &recordingAPI{}
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		api.ServeHTTP(w, r)
		w.Header().Set("X-Private", private)
		_, _ = io.WriteString(w, private) // the gateway may not read it
	}))
	f.Cleanup(upstream.Close)
	policy := writePolicy(f, "routes: {/: {auth: required, preflight: forward}, /cors: {auth: required, cors: {origins: ["+listedOrigin+"], credentials: true}}}")
	client := startFuzzGateway(f, map[string]string{"GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_POLICY_FILE": policy})

	f.Fuzz(func(t *testing.T, origin, method, name, value, query, body string) {
		headers := headerLines("Origin", origin) + headerLines("Access-Control-Request-Method", method) + headerLines(name, value) + "Connection: upgrade\r\n"
		if strings.Contains(name+query, "\n") || strings.EqualFold(name, "Expect") || len(headers+query+body) > maxFuzzInput {
			return
		}

		got := client.send(t, "OPTIONS /?"+query+" HTTP/1.1", headers, body)
		if seen := api.last.Swap(nil); seen == nil && !got.isRefusal() {
			t.Errorf("headers %q didn't reach the API: got %s, want a 4xx from the gateway", headers, got)
		} else if seen != nil && !isPlainPreflight(seen) {
			t.Errorf("headers %q and body %q reached the API as %s with %q, want a refusal", headers, body, seen.RequestURI, seen.Header)
		}
		if got.body == private || got.header.Get("X-Private") != "" {
			t.Errorf("headers %q: got %s with %q, want neither the API's body nor its other headers", headers, got, got.header)
		}

		got = client.send(t, "OPTIONS /cors?"+query+" HTTP/1.1", headers, body)
		if api.last.Swap(nil) != nil {
			t.Errorf("headers %q reached the API on a route with cors, want a response from the gateway", headers)
		}
		isAllowed := slices.Equal(got.header.Values("Access-Control-Allow-Origin"), []string{listedOrigin}) && strings.Contains(headers, listedOrigin)
		if !got.isRefusal() && (got.status != http.StatusNoContent || !isAllowed) {
			t.Errorf("headers %q: got %s with %q, want a 4xx, or a 204 for the listed origin", headers, got, got.header)
		}
	})
}

// isPlainPreflight reports whether r has the headers of a preflight, and nothing that could turn it into another request.
func isPlainPreflight(r *http.Request) bool {
	for name := range r.Header {
		switch strings.ToLower(strings.ReplaceAll(name, "_", "-")) {
		case "x-http-method-override", "x-http-method", "x-method-override", "x-volcano-fence", "upgrade":
			return false
		}
	}
	return r.Method == http.MethodOptions && r.Header.Get("Origin") != "" && r.Header.Get("Access-Control-Request-Method") != "" &&
		r.ContentLength == 0 && !r.URL.Query().Has("_method")
}
