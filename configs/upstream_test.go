package configs

import (
	"strings"
	"testing"
)

func TestUpstreamURL_Valid(t *testing.T) {
	for text, want := range map[string]UpstreamURL{
		"http://localhost":                {"http", "localhost", ""},
		"http://127.0.0.1:3000":           {"http", "127.0.0.1:3000", ""},
		"https://api.example/":            {"https", "api.example", ""},
		"https://[::1]:443/base/v1/":      {"https", "[::1]:443", "/base/v1"},
		"http://my_service.ns:80/lockset": {"http", "my_service.ns:80", "/lockset"},
		"http://a/b,c":                    {"http", "a", "/b,c"},
		"http://a:1/v1,http://b/v1":       {"http", "a:1,b", "/v1"},
		"http://a/b/locks":                {"http", "a", "/b/locks"},
	} {
		t.Run(text, func(t *testing.T) {
			var u UpstreamURL
			if err := u.UnmarshalText([]byte(text)); err != nil || u != want || !u.IsSet() {
				t.Errorf("UnmarshalText: got %+v, %v; want %+v", u, err, want)
			}
			if shown := u.String(); shown != strings.TrimRight(text, "/") {
				t.Errorf("String() = %q, want the input without a trailing slash", shown)
			}
		})
	}
	if u := (UpstreamURL{}); u.IsSet() || u.String() != "" {
		t.Errorf("zero value: got %q, want it unset and empty", u)
	}
}

func TestUpstreamURL_Errors(t *testing.T) {
	const (
		notAURL = "not an http or https URL; use something like http://HOST:PORT or https://HOST/PATH"
		port    = "invalid port; use 1 to 65535"
		user    = "contains a user name; remove it"
		query   = "contains a query or fragment; remove it"
		path    = "unsupported base path; it must not begin with /locks, or contain //, /./, /../, %, ; or \\"
	)
	for text, want := range map[string]string{
		"":                     notAURL,
		"localhost:3000":       notAURL,
		"ftp://localhost":      notAURL,
		"http://":              notAURL,
		"http://:3000":         notAURL,
		"http:///a":            notAURL,
		"http://a b":           notAURL,
		"http://a,b":           notAURL,
		"http://a:port":        notAURL,
		"unix:///run/api.sock": notAURL,
		"http://a:0":           port,
		"http://a:65536":       port,
		"http://user:secret@a": user,
		"http://user@a/b":      user,
		"http://a?secret":      query,
		"http://a/?":           query,
		"http://a#secret":      query,
		"http://a//b":          path,
		"http://a/b/../c":      path,
		"http://a/./b":         path,
		"http://a/b%2Fc":       path,
		"http://a/b;c":         path,
		"http://a/Locks":       path,
		"http://a/locks/b/":    path,

		"http://a, http://u:secret@b": "URL 2: " + user,
		"http://a , http://a/":        "URL 2: listed twice; remove it",
		"http://a,https://b":          "URL 2: scheme or path differs from the first; instances may differ only in host and port",
	} {
		t.Run(text, func(t *testing.T) {
			var u UpstreamURL
			if err := u.UnmarshalText([]byte(text)); err == nil || err.Error() != want {
				t.Errorf("UnmarshalText: got %+v, %v; want error %q", u, err, want)
			}
		})
	}
}
