package policy

import (
	"maps"
	"strings"
	"testing"
)

func TestResponseHeaders_AreReadAsWritten(t *testing.T) {
	policy, err := Parse("p", []byte(`response_headers:
  Server: ""
  X-XSS-Protection: 0
  X-Version: 1.10
  Content-Security-Policy: >-
    default-src 'none';
    frame-ancestors 'none'`))
	if err != nil {
		t.Fatal(err)
	}

	want := map[string]string{
		"Server": "", "X-XSS-Protection": "0", "X-Version": "1.10", "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
	}
	if got := maps.Collect(policy.ResponseHeaders); !maps.Equal(got, want) {
		t.Errorf("ResponseHeaders: got %q, want %q", got, want)
	}
}

func TestResponseHeaders_Errors(t *testing.T) {
	for entry, want := range map[string]string{
		`Transfer-Encoding: ""`:                "framing",
		"content-length: 5":                    "framing",
		"Access-Control-Allow-Origin: '*'":     "the route's cors field",
		"Set-Cookie: a=b":                      "the same cookie",
		"X-RateLimit-Limit: 5":                 "limits",
		"Retry-After: 5":                       "limits",
		"X-VOLCANO-Request-Id: a":              "the gateway's own",
		`ETag: ""`:                             "is specific to each response",
		"Vary: Origin":                         "is specific to each response",
		"-Server: a":                           "isn't a valid header name",
		`X-Debug-*: ""`:                        "isn't a valid header name",
		"X Y: a":                               "isn't a valid header name",
		"Server: ":                             `or "" to remove`,
		"Link: [a, b]":                         "must be a string",
		`X-A: "a\r\nSet-Cookie: b"`:            "must be one line",
		`X-A: " "`:                             "must be one line",
		"X-A: a, x-a: b":                       "duplicate",
		"X-A: " + strings.Repeat("a", 8<<10-2): "at most 8192",
	} {
		_, err := Parse("p", []byte("response_headers: {"+entry+"}"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("response_headers with %.40s: got error %v, want one containing %q", entry, err, want)
		}
	}
}

func TestResponseHeaders_WarnAboutValuesThatBrowsersIgnore(t *testing.T) {
	for name, c := range map[string]struct {
		accepted, ignored []string
		suggestion        string
	}{
		"X-Frame-Options": {
			accepted:   []string{"", "DENY", "sameorigin", "ALLOWALL", "DENY, DENY", "other, SAMEORIGIN"},
			ignored:    []string{"SAMEORIGIN;", `"DENY"`, "DENY always", "ALLOW-FROM https://app.example"},
			suggestion: "DENY or SAMEORIGIN",
		},
		"x-content-type-options": {
			accepted:   []string{"", "NoSniff", "nosniff, other"},
			ignored:    []string{"nosniff always", "nosniff;", "other, nosniff", "true"},
			suggestion: "nosniff",
		},
		"Strict-Transport-Security": {
			accepted: []string{"", "max-age=0", `Max-Age = "60" ;`, "preload; includeSubDomains;; max-age=60", `max-age=60; other="a;b"; other`},
			ignored: []string{
				"31536000", "includeSubDomains", "max-age=1y", "max-age=", "max-age: 60", "max-age=60, includeSubDomains", `"max-age=60"`,
				"max-age=60; preload always", "max-age=60; max-age=60", "max-age=60; includeSubDomains=true",
			},
			suggestion: "max-age=31536000",
		},
		"Server": {accepted: []string{"off"}},
	} {
		warningsFor := func(value string) []string { return parse(t, "response_headers:\n  "+name+": '"+value+"'").Warnings() }

		for _, value := range c.accepted {
			if got := warningsFor(value); len(got) > 0 {
				t.Errorf("header %s: %s: got warnings %q, want none", name, value, got)
			}
		}
		for _, value := range c.ignored {
			if got := warningsFor(value); len(got) != 1 || !strings.Contains(got[0], name) || !strings.Contains(got[0], "write "+c.suggestion) {
				t.Errorf("header %s: %s: got warnings %q, want one that names the header and suggests %s", name, value, got, c.suggestion)
			}
		}
	}
}
