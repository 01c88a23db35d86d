package e2e

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"
)

// TestCompareIPLists prints what forwarding costs with 10,000 entries in each of the three lists. The ratios are to a
// gateway without lists, which is the one given with -against, if any.
func TestCompareIPLists(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	upstream := startNginx(t, `location / { return 200 "`+strings.Repeat("x", 1024)+`"; }`, "")
	project := uuid.New()
	s := settings{"GATEWAY_UPSTREAM": "http://" + upstream.address, "GATEWAY_JWT_SECRET": newSecret()}
	t.Setenv("CREDENTIAL", command(t, s).client(t, project).credential)

	startWith := func(program, format string, args ...any) server {
		s["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml", fmt.Sprintf(format, args...))
		return startMeasured(t, program, s)
	}
	var entries []byte
	for i := range 9999 {
		entries = fmt.Appendf(entries, "\n  %d.%d.0.7,", 1+i%200, i/200) // no two are neighbors, so none are merged
	}

	const (
		plain = "routes: {/: {auth: required}}\nprojects: {%s: {}}"
		lists = "blocked_ips: [%s 203.0.113.7]\nroutes: {/: {auth: required, allowed_ips: [%[1]s 127.0.0.1]}}\n" +
			"projects: {%s: {allowed_ips: [%[1]s 127.0.0.1]}}"
	)
	servers := []server{
		startWith(binary, lists, entries, project), startWith(binary, plain, project), startWith(cmp.Or(*against, binary), plain, project),
	}
	printRow("", "three lists", "no list", "other gateway")
	printRow("CPU time per request, 64 connections", cpuPerRequest(t, servers, setCredential)...)
}
