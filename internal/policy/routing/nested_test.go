package routing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

func TestNestedRoute_InheritsWhereItsRequestsGo(t *testing.T) {
	const files = "/files: {upstream: http://files, strip_prefix: true, send_secret: true}, "
	for routes, want := range map[string]string{
		files + "/files/a: {max_body: 200MB}":                        "files/a/b true",
		files + "/files/a: {auth: off}":                              "files/a/b true",
		files + "/files/a/b: {}, /files/a: {}":                       "files/a/b true",
		files + "/files/a: {}, GET /files/a/*: {}":                   "files/a/b true",
		files + "/files/a: {strip_prefix: true}":                     "files/b true",
		files + "/files/a: {strip_prefix: false}":                    "files/files/a/b true",
		files + "/files/a: {send_secret: false}":                     "files/a/b false",
		files + "/files/a: {upstream: http://big}":                   "big/files/a/b false",
		files + "/files/a: {upstream: http://big}, /files/a/b: {}":   "big/files/a/b false",
		files + "/files/a: {auth: deny}, /files/a/b: {auth: off}":    "files/a/b true",
		"/files: {strip_prefix: true}, /files/a: {}":                 "api/a/b false",
		"/: {auth: deny, upstream: http://x/v}, /files: {auth: off}": "x/v/files/a/b false",
	} {
		r, err := tableOf(t, "required", routes).Find("/files/a/b")
		if err != nil {
			t.Errorf("%s: got error %v, want %s", routes, err, want)
			continue
		}
		if got := fmt.Sprintf("%s%s %t", r.Target.Host, r.AppendTarget(nil, []byte("/files/a/b")), r.SendSecret); got != want {
			t.Errorf("%s: got target and send_secret %q, want %q", routes, got, want)
		}
	}
}

func TestNestedRoute_InheritsWhereKeysAre(t *testing.T) {
	const (
		everywhere = "/a: {key_header: X-Key, key_query: key, key_scheme: Token}, "
		keyOnly    = "/a: {key_header: X-Key, key_only: true}, "
	)
	for routes, want := range map[string]string{
		everywhere + "/a/b: {}":                   "X-Key,key,Token,false",
		everywhere + "/a/b: {auth: service_role}": "X-Key,key,Token,false",
		everywhere + "/a/b: {key_header: Other}":  "Other,key,Token,false",
		everywhere + "/a/b: {key_header: none}":   ",key,Token,false",
		everywhere + "/a/b: {key_query: none}":    "X-Key,,Token,false",
		everywhere + "/a/b: {key_scheme: Bearer}": "X-Key,key,,false",
		everywhere + "/a/b: {key_scheme: none}":   "X-Key,key,none,false",
		everywhere + "/a/b: {key_only: true}":     "X-Key,key,,true",

		keyOnly + "/a/b: {upstream: http://other}":     "X-Key,,,true",
		keyOnly + "/a/b: {lock: report}":               "X-Key,,,true",
		keyOnly + "GET /a/b/*: {auth: required}":       "X-Key,,,true",
		keyOnly + "/a/b: {auth: required}":             "X-Key,,,false",
		keyOnly + "/a/b: {auth: required}, /a/b/c: {}": "X-Key,,,false",
		keyOnly + "/a/b: {key_only: false}":            "X-Key,,,false",
		keyOnly + "/a/b: {key_scheme: Token}":          "X-Key,,Token,false",
		keyOnly + "/a/b: {key_header: none}":           ",,,false",
	} {
		r, err := tableOf(t, "required", routes).Find("/a/b/c")
		if err != nil {
			t.Errorf("%s: got error %v, want %s", routes, err, want)
			continue
		}
		if got := fmt.Sprintf("%s,%s,%s,%t", r.KeyHeader, r.KeyQuery, r.KeyScheme, r.KeyOnly); got != want {
			t.Errorf("%s: got key_header, key_query, key_scheme and key_only %q, want %q", routes, got, want)
		}
	}
}

func TestNestedRoute_OpensNoSecondWayToAProtectedPath(t *testing.T) {
	const v1 = "/v1: {strip_prefix: true}, "
	const admin = v1 + "/admin: {auth: service_role}, "
	for _, c := range []struct{ routes, closed, open, warned string }{
		{routes: v1 + "/v1/locks: {}, /v1/locks/b: {}, /v1/a: {}", closed: "/v1/locks/a /v1/locks/b /v1/a/../locks", open: "/v1/a/locks"},
		{routes: v1 + "/v1/admin: {auth: service_role}", closed: "/admin /admin.json", open: "/v1/admin /v1/a /a"},
		{routes: v1 + "/v1/health: {auth: off}", open: "/v1/health /health"},
		{routes: v1 + "/v1/a: {}, /a/b: {auth: deny}", closed: "/v1/a/b", open: "/v1/a/c"},
		{routes: admin + "/v1/admin: {}, /v1/admin/a: {}", closed: "/v1/admin /v1/admin/a", warned: "/v1/admin /v1/admin/a"},
		{routes: admin + "/v1/admin/a: {auth: required}", closed: "/v1/admin/a", warned: "/v1/admin/a"},
		{routes: admin + "/v1/admin/a/b: {}, /v1/admin/a: {}", closed: "/v1/admin/a/b", warned: "/v1/admin/a/b /v1/admin/a"},
		{routes: admin + "/v1/admin/a: {auth: service_role}", open: "/v1/admin/a"},
		{routes: admin + "/admin/a: {auth: required}, /v1/admin/a: {auth: required}", open: "/v1/admin/a"},
		{routes: admin + "/v1/admin: {auth: service_role}, /v1/admin/a: {auth: off}, /v1/admin/a/b: {auth: off}", open: "/v1/admin/a/b"},
		{routes: v1 + "/render: {cost: 5}, /v1/render/a: {timeout: 5m}", closed: "/v1/render/a", warned: "/v1/render/a"},
		{
			routes: v1 + "/old: {auth: deny}, /v1/old/a: {auth: deny}, GET /v1/old/a/*: {auth: required}",
			closed: "/v1/old/a/b", warned: "GET /v1/old/a/*",
		},
	} {
		table := tableOf(t, "required", c.routes)
		for path := range strings.FieldsSeq(c.closed) {
			if r, err := table.Find(path); err == nil {
				t.Errorf("%s: %s is forwarded as %s, want it refused", c.routes, path, r.AppendTarget(nil, []byte(path)))
			}
		}
		for path := range strings.FieldsSeq(c.open) {
			if _, err := table.Find(path); err != nil {
				t.Errorf("%s: %s got error %v, want it forwarded", c.routes, path, err)
			}
		}

		var warned []string
		for _, w := range table.Warnings() {
			warned = append(warned, w.Route.Prefix)
		}
		if got, mistakes := strings.Join(warned, " "), table.mistakes(); got != c.warned || len(mistakes) > 0 {
			t.Errorf("%s: got warnings about %q and %d errors, want warnings about %q and no error", c.routes, got, len(mistakes), c.warned)
		}
	}
}

func TestNestedRoute_MustSayWhichAPIGetsTheSecret(t *testing.T) {
	const nested = "/: {upstream: http://web}, /a: {send_secret: true}"
	for _, c := range []struct {
		defaultHost, routes string
		isRefused           bool
	}{
		{"api", nested, true},
		{"api", "/: {upstream: http://web, send_secret: false}, /a: {}, /a/b: {send_secret: true}, GET /a/b/*: {}", true},

		{"", nested, false},
		{"web", nested, false},
		{"api", nested + ", /b: {upstream: http://web/b, send_secret: true}", false},
		{"api", "/: {upstream: http://web}, /a: {upstream: http://web, send_secret: true}, /a/b: {}", false},
		{"api", "/: {upstream: http://web, send_secret: true}, /a: {send_secret: false}, /a/b: {send_secret: true}", false},
		{"api", "/: {}, /a: {send_secret: true}", false},
	} {
		parsed, err := policy.Parse("p", []byte("routes: {"+c.routes+"}"))
		if err != nil {
			t.Fatal(err)
		}

		err = Check(configs.Settings{Upstream: configs.UpstreamURL{Scheme: "http", Host: c.defaultHost}}, parsed)
		if (err != nil) != c.isRefused || (err != nil && strings.Count(err.Error(), "which API") != 1) {
			t.Errorf("%s with GATEWAY_UPSTREAM at %q: got error %v, want one about the secret: %t", c.routes, c.defaultHost, err, c.isRefused)
		}
	}
}
