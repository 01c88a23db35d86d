package bench

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareAudit prints the cost of a forwarded request with GATEWAY_AUDIT_FORWARDED set to errors and to all, next to
// the -against binary. Requests carry a browser's user agent, and their project has a plan.
func TestCompareAudit(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	upstream := fixture.StartNginx(t, `location / { return 200 "`+strings.Repeat("x", 1024)+`"; }`, "")
	project := uuid.New()
	s := harness.Settings{
		"GATEWAY_UPSTREAM": "http://" + upstream.Address, "GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_AUDIT_LOG": os.DevNull,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf("plans: {pro: {}}\nprojects: {%s: {plan: pro}}\nroutes: {/: {auth: required}}", project)),
	}
	t.Setenv("CREDENTIAL", harness.New(t, s).Client(t, project).Credential)

	printRow("", "this gateway", "other gateway")
	for _, setting := range []string{"errors", "all"} {
		s["GATEWAY_AUDIT_FORWARDED"] = setting
		servers := []server{startMeasured(t, harness.Binary(), s)}
		if *against != "" {
			servers = append(servers, startMeasured(t, *against, s))
		}
		printRow("CPU time per request, "+setting, cpuPerRequest(t, servers, `wrk.headers["User-Agent"] = "`+browserAgent+`";`+setCredential)...)
	}
}

const browserAgent = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"

// TestCompareReport prints the time and memory that `gateway traffic` needs to process a log. The file holds a million
// events from one hour, with 50 endpoints, 1,000 projects and 200,000 addresses. For ten million, it's piped in ten times.
func TestCompareReport(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	file := writeEvents(t, 1_000_000)

	printRow("", "seconds", "peak MB")
	for _, c := range []struct {
		name  string
		times int
		flags string
	}{
		{"a million events", 1, ""},
		{"ten million", 10, ""},
		{"a million, in 100,000 rows", 1, "--by client"},
		{"ten million, in 100,000 rows", 10, "--by client"},
		{"a million, trying a limit", 1, "--try-limit requests_per_minute=20"},
	} {
		var copies []io.Reader
		for range c.times {
			copies = append(copies, io.NewSectionReader(file, 0, math.MaxInt64))
		}
		took, peak := measureCommand(t, io.MultiReader(copies...), strings.Fields("traffic - "+c.flags))
		printRow(c.name, fmt.Sprintf("%.1f", took.Seconds()), peak/1_000_000)
	}
}

func writeEvents(t *testing.T, n int) *os.File {
	file, err := os.Create(filepath.Join(t.TempDir(), "audit.log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })

	out := bufio.NewWriter(file)
	random := rand.New(rand.NewPCG(1, 2))
	projects := fixture.NewProjects(1000)
	began := time.Now().Add(-time.Hour)
	for i := range n {
		client := random.IntN(200_000)
		upstreamMS := float64(1000+int(random.ExpFloat64()*50_000)) / 1000
		_, _ = out.Write(audit.NewEntry(audit.Event{
			RequestID: uuid.NewString(), Time: began.Add(time.Duration(i) * (time.Hour / time.Duration(n))),
			ProjectID: projects[client%len(projects)].String(), KeyID: "key_0123456789abcdef", CredentialKind: "service_role", Plan: "pro",
			Operation: audit.Forward, Method: "GET", Path: fmt.Sprintf("/v%d/orders/%d/items", random.IntN(50), i), Route: "/",
			Upstream: "10.0.0.9:3000", Status: 200, QuotaUsed: 17, QuotaLimit: 600, UserAgent: browserAgent,
			DurationMS: float64(int(upstreamMS*1000)+200+random.IntN(800)) / 1000, UpstreamMS: upstreamMS,
			Client: fmt.Sprintf("10.%d.%d.%d", client>>16, client>>8&255, client&255), Gateway: "host-1",
		}).Line)
	}
	if err := out.Flush(); err != nil {
		t.Fatal(err)
	}
	return file
}

// measureCommand runs a gateway command and returns its duration and its peak memory in bytes. It polls /proc, because the
// peak reported for a finished process can be its parent's.
func measureCommand(t *testing.T, stdin io.Reader, args []string) (took time.Duration, peak uint64) {
	cmd := harness.Command(t, nil, args...)
	cmd.Stdin = stdin
	began := time.Now()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	exited := make(chan error)
	go func() { exited <- cmd.Wait() }()

	for {
		select {
		case err := <-exited:
			if err != nil {
				t.Fatalf("gateway %s: %v", args, err)
			}
			return time.Since(began), peak
		case <-time.After(10 * time.Millisecond):
		}

		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)) // it may have just exited
		_, value, _ := strings.Cut(string(status), "VmHWM:")
		var kib uint64
		_, _ = fmt.Sscan(value, &kib)
		peak = max(peak, kib<<10)
	}
}
