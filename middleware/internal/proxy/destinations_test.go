package proxy_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
)

func TestDestination_MustNotBelongToAStricterRoute(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}))
	user := newCredential(t, auth.Grant{Kind: auth.AuthUser, UserID: "u"})
	const (
		plain    = "/: {auth: required}, /admin: {auth: service_role}, /gone: {auth: deny}, /open: {auth: off}"
		patterns = "/: {auth: required}, PUT /kept/*: {auth: service_role}"
		locks    = "/: {auth: required}, /report: {auth: service_role, lock: report}"
		stripped = "/: {auth: required}, /dav: {strip_prefix: true, upstream: 'http://127.0.0.1:1'}, /dav/private: " +
			"{auth: service_role, upstream: 'http://127.0.0.1:1/private', strip_prefix: true}"
	)

	for _, c := range []struct {
		routes, request, destination string
		isRefused                    bool
	}{
		{plain, "MOVE /a", "/admin/a", true},
		{plain, "COPY /a", "https://api.test:8443/admin/a", true},
		{plain, "move /a", "/ADMIN/a", true},
		{plain, "MOVE /a", "/b/../%61dmin/a", true},
		{plain, "MOVE /a", "//api.test/admin", true},
		{plain, "MOVE /a", "//admin/a", true},
		{plain, "MOVE /b/a", "admin/a", true},
		{plain, "MOVE /a", "/admin?b", true},
		{plain, "MOVE /a", "/admin.json", true},
		{plain, "MOVE /a", "/gone/a", true},
		{plain, "MOVE /a", "/b\r\ndestination: /admin/a", true},
		{plain, "MOVE /open/a", "/b", true},
		{patterns, "MOVE /a", "/kept/a", true},
		{locks, "COPY /a", "/report", true},
		{stripped, "MOVE /dav/a", "/private/a", true},

		{plain, "MOVE /a.txt", "http://api.test/b/c%20d.txt", false},
		{plain, "COPY /a", "/open/a", false},
		{plain, "COPY /db/a", "b?rev=1", false},
		{plain, "POST /a", "/admin/a", false},
		{patterns, "MOVE /a", "/b", false},
		{"/: {auth: required}", "MOVE /a", "/locks/a", false},
	} {
		g.setPolicy("routes: {%s}", c.routes)
		got := g.do(c.request + " HTTP/1.1\r\nHost: api.test\r\nContent-Length: 0\r\nAuthorization: Bearer " + user +
			"\r\nDestination: " + c.destination + "\r\n\r\n")

		isRefused := got.StatusCode == http.StatusBadRequest && strings.Contains(got.body, "Destination header")
		if isRefused != c.isRefused || (!isRefused && got.StatusCode != http.StatusOK) {
			t.Errorf("%+v: got %d %s", c, got.StatusCode, got.body)
		}
	}
}
