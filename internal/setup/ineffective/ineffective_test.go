package ineffective

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

func TestSettings(t *testing.T) {
	const (
		limits = "plans: {pro: {requests_per_minute: 9, caller_requests_per_minute: 1}}\n"
		issuer = "issuers: {https://a: {audience: api, project_claim: tid}}"
		api    = "UPSTREAM=http://a "
	)
	for _, test := range []struct{ settings, policy, want string }{
		{"", "{}", ""},
		{api + "PROXY_AUTH=required", limits + issuer, ""},
		{api + "PROXY_AUTH=off", limits + issuer, "1: requests_per_minute, 1: caller_requests_per_minute, 2: issuers.https://a"},
		{api + "PROXY_AUTH=off", limits + "routes: {/a: {auth: required}, /b: {key_header: k}}", "2: key_header of route /b"},
		{"UPSTREAM_TIMEOUT=1s PROXY_HOST=rewrite", "routes: {/a: }", "1: route /a, GATEWAY_UPSTREAM_TIMEOUT, GATEWAY_PROXY_HOST"},
		{"UPSTREAM_TIMEOUT=1s", limits + "routes: {/a: {upstream: http://a}}", ""},
		{api + "PROXY_AUTH=required", "routes: {/: {upstream: http://b, auth: optional}}", "GATEWAY_UPSTREAM, GATEWAY_PROXY_AUTH"},
		{api, "default: {when_store_unavailable: refuse}", "1: when_store_unavailable"},
		{"", "routes: {/a: {auth: deny}, /b: {upstream: http://b}}", ""},
		{api, "routes: {/a: {auth: deny, key_header: k}, /b: {preflight: refuse}}", "1: key_header of route /a, 1: preflight of route /b"},
		{"TRUSTED_PROXIES=10.0.0.1", "{}", ""},
		{api + "TRUSTED_PROXIES=10.0.0.1 TRUSTED_HEADERS=X-Forwarded-For", "{}", ""},
		{api + "TRUSTED_PROXIES=10.0.0.1", "{}", "GATEWAY_TRUSTED_HEADERS: not set"},
		{api + "TRUSTED_HEADERS=X-Real-IP", "{}", "GATEWAY_TRUSTED_HEADERS: no proxy is trusted"},
		{api + "JWT_SECRET= JWT_AUDIENCE=api", issuer, "GATEWAY_JWT_AUDIENCE"},
		{api + "JWT_ISSUER=https://a", issuer, "GATEWAY_JWT_SECRET"},
	} {
		path := filepath.Join(t.TempDir(), "policy.yaml")
		if err := os.WriteFile(path, []byte(test.policy), 0o600); err != nil {
			t.Fatal(err)
		}
		environ := map[string]string{"GATEWAY_JWT_SECRET": strings.Repeat("s", 32), "GATEWAY_POLICY_FILE": path}
		for setting := range strings.FieldsSeq(test.settings) {
			name, value, _ := strings.Cut(setting, "=")
			environ["GATEWAY_"+name] = value
		}
		s, err := configs.Load(environ)
		if err != nil {
			t.Fatal(err)
		}
		names := Settings(s, s.Policy)
		for i, warning := range names {
			names[i], _, _ = strings.Cut(warning, ": has no effect")
			names[i], _, _ = strings.Cut(names[i], ", so ")
			names[i] = strings.TrimPrefix(names[i], path+":")
		}
		if got := strings.Join(names, ", "); got != test.want {
			t.Errorf("%s with %s: got %q, want %q", test.settings, test.policy, got, test.want)
		}
	}
}
