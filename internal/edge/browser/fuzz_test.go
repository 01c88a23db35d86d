package browser

import (
	"net/http"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
	"golang.org/x/net/http/httpguts"
)

// FuzzIsForeign compares IsForeign with http.CrossOriginProtection. It uses POST, because the two differ on GET by design.
func FuzzIsForeign(f *testing.F) {
	for _, site := range []string{"", "same-origin", "same-site", "cross-site", "none"} {
		for _, origin := range []string{
			"", "null", "https://api.example", "https://api.example:8443", "https://api.example.evil.example", "https://api.example@evil.example",
		} {
			f.Add(site, origin)
		}
	}
	const host = "api.example"

	f.Fuzz(func(t *testing.T, site, origin string) {
		// Browsers send origins in lower case, and only IsForeign ignores case.
		if !httpguts.ValidHeaderFieldValue(site+origin) || origin != strings.ToLower(origin) {
			return
		}
		request := &http.Request{Method: http.MethodPost, Host: host, Header: http.Header{}}
		var header fasthttp.RequestHeader
		header.SetMethod(request.Method)
		for name, value := range map[string]string{"Sec-Fetch-Site": site, "Sec-Fetch-Mode": "navigate", "Origin": origin} {
			request.Header.Set(name, value)
			header.Set(name, value)
		}

		if got, want := IsForeign(&header, host), http.NewCrossOriginProtection().Check(request) != nil; got != want {
			t.Errorf("Sec-Fetch-Site %q and Origin %q: got %t, want %t", site, origin, got, want)
		}
	})
}
