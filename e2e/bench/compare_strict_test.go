package bench

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareStrictAudit prints the cost of GATEWAY_AUDIT_STRICT when logging to a file. The baseline is a non-strict
// gateway, which runs the -against binary if one is given. All use GATEWAY_AUDIT_FORWARDED=all.
func TestCompareStrictAudit(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	upstream := fixture.StartNginx(t, `location / { return 200 "`+strings.Repeat("x", 1024)+`"; }`, "")
	s := harness.Settings{
		"GATEWAY_UPSTREAM":        "http://" + upstream.Address,
		"GATEWAY_JWT_SECRET":      harness.NewSecret(),
		"GATEWAY_AUDIT_FORWARDED": "all",
	}
	t.Setenv("CREDENTIAL", harness.New(t, s).Client(t, uuid.New()).Credential)

	startWithLog := func(program string) server {
		s["GATEWAY_AUDIT_LOG"] = filepath.Join(t.TempDir(), "audit.log")
		return startMeasured(t, program, s)
	}
	plain, other := startWithLog(harness.Binary()), startWithLog(cmp.Or(*against, harness.Binary()))
	s["GATEWAY_AUDIT_STRICT"] = "true"
	servers := []server{startWithLog(harness.Binary()), plain, other}

	const script = `wrk.headers["User-Agent"] = "` + browserAgent + `";` + setCredential
	printRow("", "strict", "not strict", "other gateway")
	printRow("CPU time per request, 64 connections", cpuPerRequest(t, servers, script)...)
	printRow("latency on one connection", latencyOnOneConnection(t, servers, script)...)
}
