package routing

import (
	"strings"
	"testing"
)

func TestAllowedIPs_GapsAreReported(t *testing.T) {
	const (
		pattern = "/: {auth: required, IGNORES}\nGET /t/*: {auth: required, allowed_ips: 192.0.2.0/24}\n"
		plain   = "/a: {allowed_ips: 192.0.2.0/24}\n"
		dropped = "doesn't inherit its allowed_ips"
	)
	for routes, want := range map[string]string{
		pattern + "/t/own: {auth: required}":                     dropped,
		pattern + "GET /t/{id}/*: {auth: required}":              dropped,
		pattern + "/t/own: {auth: required, allowed_ips: any}":   "",
		plain + "/a/b: {allowed_ips: any}":                       "",
		"/: {allowed_ips: 192.0.2.1}\n/v1: {strip_prefix: true}": "",

		"/: {allowed_ips: 192.0.2.1}\n/v1: {strip_prefix: true, allowed_ips: any}": "all its requests get 400",
	} {
		got := messagesAbout(t, routes)
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("routes:\n%s\ngot messages %q, want %q", routes, got, want)
		}
	}
}
