package command

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestPolicyCheck_Strict(t *testing.T) {
	const limit = "default: {requests_per_minute: 5}"
	for _, test := range []struct{ policy, variable, warning string }{
		{limit, "", ""},
		{"routes: {/: {upstream: http://a}}", "", ""},
		{"routes: {/: {upstream: http://a}}", "GATEWAY_UPSTREAM=http://b", "GATEWAY_UPSTREAM: has no effect"},
		{limit, "GATEWAY_PROXY_AUTH=off", "requests_per_minute: has no effect"},
		{"default: {requests_per_minute: 5, caller_requests_per_minute: 5}", "", "make it lower"},
	} {
		name, value, _ := strings.Cut(test.variable, "=")
		for _, flag := range []string{"--strict", "--strict=false"} {
			var out testkit.Log
			p := process{environ: map[string]string{name: value}, stdout: &out, stderr: &out}
			err := p.command(t.Context(), []string{"policy", "check", flag, writePolicy(t, test.policy)})
			wantFailure := flag == "--strict" && test.warning != ""
			if (err != nil) != wantFailure || strings.Contains(out.String(), "warning:") != (test.warning != "") {
				t.Errorf("%s %s %s: %v\n%s", test.policy, test.variable, flag, err, &out)
			}
			wantTexts(t, out.String(), test.warning)
		}
	}
}

func TestAdmin_ShowsWarningsAndRefusedPolicy(t *testing.T) {
	path := writePolicy(t, "default: {requests_per_minute: 5, caller_requests_per_minute: 5}")
	g := startGateway(t, map[string]string{"GATEWAY_POLICY_FILE": path})
	var status struct{ Warnings []string }
	g.getAdmin("/policy", &status)
	wantTexts(t, strings.Join(status.Warnings, "\n"), "policy.yaml:1: default: caller", "nothing is forwarded")

	for _, text := range []string{"unknown: 1", "{}"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		g.Reload()
		var health struct{ Warning string }
		if code := g.getAdmin("/readyz", &health); code != http.StatusOK || strings.Contains(health.Warning, "was refused") != (text != "{}") {
			t.Errorf("%s: status %d with the warning %q", text, code, health.Warning)
		}
	}
}
