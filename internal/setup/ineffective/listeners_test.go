package ineffective

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/routing"
)

func TestOwnListeners(t *testing.T) {
	const (
		loop, admin = "(GATEWAY_ADDR)", "(GATEWAY_ADMIN_ADDR)"
		toAdmin     = "upstream: 'http://localhost:9090'"
		ownProject  = "{roles: service_role, projects: 6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11}"
	)
	for _, test := range []struct{ addr, upstream, routes, password, want string }{
		{":8080", "LOCALHOST:8080", "/a: {}, /b: {}", "", "GATEWAY_UPSTREAM: localhost:8080 is the gateway's own address " + loop},
		{"[::]:8080", "api,127.0.0.2:8080", "", "", loop},
		{"127.0.0.1:8080", "0.0.0.0:8080", "", "", loop},
		{"10.0.0.1:8080", "10.0.0.1:8080", "", "", loop},
		{":8080", "api", "/a: {upstream: 'http://[::1]:8080'}, GET /a/*: {auth: off}", "", "upstream of route /a: [::1]:8080"},
		{":8080", "localhost", "", "", "(GATEWAY_REDIRECT_ADDR)"},
		{":8080", "api:8080", "", "", ""},
		{"10.0.0.1:8080", "localhost:8080", "", "", ""},
		{"127.0.0.1:8080", "127.0.0.2:8080", "", "", ""},
		{":8080", "api", "/v1: {upstream: 'http://localhost:8080/v2', strip_prefix: true}", "", ""},

		{":8080", "localhost:9090", "", "", admin},
		{":8080", "api", "/ops: {" + toAdmin + ", strip_prefix: true, auth: required}", "", admin},
		{":8080", "localhost:9090", "", "password", ""},
		{":8080", "api", "/ops: {" + toAdmin + ", strip_prefix: true, auth: " + ownProject + "}", "", ""},
		{":8080", "api", "/ops: {" + toAdmin + ", strip_prefix: true, allowed_ips: 10.0.0.0/8}", "", ""},
		{":8080", "api", "/metrics: {" + toAdmin + "}, /up: {upstream: 'http://localhost:9090/healthz', strip_prefix: true}", "", ""},
		{":8080", "api", "/ops: {" + toAdmin + ", strip_prefix: true, auth: deny}, GET /ops/readyz: {auth: off}", "", ""},
	} {
		p, err := policy.Parse("p", []byte("routes: {"+test.routes+"}"))
		if err != nil {
			t.Fatal(err)
		}

		f := finder{policy: p, Settings: configs.Settings{
			Addr: test.addr, AdminAddr: "127.0.0.1:9090", RedirectAddr: ":80", AdminPasswordFile: test.password,
			ProxyAuth: "optional", Upstream: configs.UpstreamURL{Scheme: "http", Host: test.upstream},
		}}
		f.ownListeners(routing.New(f.Settings, p))
		if got := strings.Join(f.warnings, "\n"); !strings.Contains(got, test.want) || len(f.warnings) != min(1, len(test.want)) {
			t.Errorf("%+v: got warnings %q", test, got)
		}
	}
}
