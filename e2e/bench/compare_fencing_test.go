package bench

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareRequiredLock prints the cost of a route that requires a lock. The "other gateway" is the -against binary if
// that flag is set.
func TestCompareRequiredLock(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	b := fencingBench{countingBench: newCountingBench(t), project: uuid.New(), fences: map[server]string{}}
	t.Setenv("CREDENTIAL", harness.New(t, b.shared).Client(t, b.project).Credential)

	other := cmp.Or(*against, harness.Binary())
	locked := b.start(harness.Binary(), `, lock: "job:{id}"`, true)
	fenced := b.start(harness.Binary(), "", true)
	unfenced := b.start(harness.Binary(), "", false)

	printRow("CPU time with Redis, PUT 1 KiB", "measured", "baseline")
	printRow("a locked route vs. an unfenced request", b.cpu(locked, unfenced)...)
	printRow("a locked route vs. a fenced request", b.cpu(locked, fenced)...)
	printRow("a locked route vs. the other gateway", b.cpu(locked, b.start(other, `, lock: "job:{id}"`, true))...)
	printRow("a fenced request vs. the other gateway", b.cpu(fenced, b.start(other, "", true))...)
	printRow("an unfenced request vs. the other gateway", b.cpu(unfenced, b.start(other, "", false))...)
}

// fencingBench starts gateways that serve one project's writes to job 7.
type fencingBench struct {
	countingBench
	project uuid.UUID
	fences  map[server]string // the X-Volcano-Fence header for each gateway whose requests are fenced
}

// start starts a gateway with its own Redis. It appends fields to the job route's settings.
func (b fencingBench) start(path, fields string, isFenced bool) server {
	redis := harness.StartVolatileRedis(b.t)
	policy := `routes: {/: {auth: service_role}, "/jobs/{id}/*": {auth: service_role` + fields + "}}"
	settings := harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_POLICY_FILE": harness.WriteFile(b.t, "policy.yaml", policy)}
	maps.Copy(settings, b.shared)

	g, s := startMeasuredGateway(b.t, path, settings)
	s.storePID = pidOf(b.t, redis)
	if isFenced {
		lease := g.Client(b.t, b.project).Acquire("job:7", uuid.New(), 3600).Granted(http.StatusCreated)
		b.fences[s] = fmt.Sprint("job:7=", lease.Token)
	}
	return s
}

// cpu returns each gateway's CPU time per request, including Redis.
func (b fencingBench) cpu(servers ...server) (cells []any) {
	script := `wrk.method = "PUT"; wrk.path = "/jobs/7/result"; wrk.body = string.rep("x", 1024);` + setCredential
	for s, fence := range b.fences {
		_, port, _ := strings.Cut(s.address, ":")
		script += fmt.Sprintf("\nif wrk.port == %q then wrk.headers[\"X-Volcano-Fence\"] = %q end", port, fence)
	}
	return cpuWithRedis(b.t, servers, script)
}
