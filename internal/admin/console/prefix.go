package console

import (
	"net/http"
	"net/url"
	"strings"
)

// root returns the path prefix that a host app has removed with http.StripPrefix, if any.
func root(r *http.Request) string {
	sent, err := url.ParseRequestURI(r.RequestURI)
	if err != nil {
		return ""
	}

	prefix, found := strings.CutSuffix(sent.EscapedPath(), r.URL.EscapedPath())
	if !found || strings.HasPrefix(prefix, "//") { // a link starting with // would point to another host
		return ""
	}
	return prefix
}

// RedirectPrefix redirects a request for the bare path prefix, such as /ops, to the overview at /ops/. A ServeMux would
// redirect it to /, which is the host app's home page.
func RedirectPrefix(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "" {
			http.Redirect(w, r, root(r)+"/", http.StatusSeeOther) //nolint:gosec // root returns only paths
			return
		}
		next.ServeHTTP(w, r)
	})
}
