package bench

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareIPLists prints the cost of forwarding with 10,000 entries in each of the three IP lists. The baseline is a
// gateway without lists, which runs the -against binary if one is given.
func TestCompareIPLists(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	upstream := fixture.StartNginx(t, `location / { return 200 "`+strings.Repeat("x", 1024)+`"; }`, "")
	project := uuid.New()
	s := harness.Settings{"GATEWAY_UPSTREAM": "http://" + upstream.Address, "GATEWAY_JWT_SECRET": harness.NewSecret()}
	t.Setenv("CREDENTIAL", harness.New(t, s).Client(t, project).Credential)

	startWith := func(program, format string, args ...any) server {
		s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", fmt.Sprintf(format, args...))
		return startMeasured(t, program, s)
	}
	var entries []byte
	for i := range 9999 {
		entries = fmt.Appendf(entries, "\n  %d.%d.0.7,", 1+i%200, i/200) // no two are adjacent, so none are merged
	}

	const (
		plain = "routes: {/: {auth: required}}\nprojects: {%s: {}}"
		lists = "blocked_ips: [%s 203.0.113.7]\nroutes: {/: {auth: required, allowed_ips: [%[1]s 127.0.0.1]}}\n" +
			"projects: {%s: {allowed_ips: [%[1]s 127.0.0.1]}}"
	)
	servers := []server{
		startWith(harness.Binary(), lists, entries, project),
		startWith(harness.Binary(), plain, project),
		startWith(cmp.Or(*against, harness.Binary()), plain, project),
	}
	printRow("", "three lists", "no list", "other gateway")
	printRow("CPU time per request, 64 connections", cpuPerRequest(t, servers, setCredential)...)
}
