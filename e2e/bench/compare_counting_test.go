package bench

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

// TestCompareCounting prints the cost of enforcing a quota and auditing every request.
func TestCompareCounting(t *testing.T) {
	if !*compare {
		t.Skip("takes over a minute; run it with make compare")
	}
	needTools(t, "nginx", "wrk", "haproxy")
	t.Run("cpu", compareCountingCPU)
	t.Run("latency", compareCountingLatency)
}

// countingBench starts gateways that forward to one upstream. Each gateway has its own Redis.
type countingBench struct {
	t        *testing.T
	upstream server
	shared   harness.Settings
	quota    string // path of a policy with a limit that is never reached
}

func newCountingBench(t *testing.T) countingBench {
	b := countingBench{t: t}
	b.upstream = measured(fixture.StartNginx(t, `location / { return 200 "`+kibibyte+`"; }`, ""))
	b.shared = harness.Settings{
		"GATEWAY_UPSTREAM":   "http://" + b.upstream.address,
		"GATEWAY_PROXY_AUTH": "optional",
		"GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_AUDIT_LOG":  os.DevNull,
	}
	b.quota = harness.WriteFile(t, "policy.yaml", "default: {requests_per_minute: 1000000000, when_store_unavailable: refuse}")
	t.Setenv("CREDENTIAL", harness.New(t, b.shared).Client(t, uuid.New()).Credential)
	return b
}

// start starts a gateway, and adds delay to each round trip to its Redis.
func (b countingBench) start(path string, delay time.Duration, given harness.Settings) server {
	redis := harness.StartVolatileRedis(b.t)
	given["GATEWAY_STORE"] = redis.URL()
	if delay > 0 {
		given["GATEWAY_STORE"] = "redis://" + relay.Distant(b.t, redis.Addr, delay)
	}
	maps.Copy(given, b.shared)

	s := startMeasured(b.t, path, given)
	s.storePID = pidOf(b.t, redis)
	s.store = redis
	return s
}

// eachBinary calls do for this gateway, and for the one given with -against.
func eachBinary(do func(name, path string)) {
	do("gateway", harness.Binary())
	if *against != "" {
		do("other gateway", *against)
	}
}

// compareCountingLatency prints how much latency a quota adds when the store is 1 ms away. Both gateways in a row audit
// every request. The one without a quota is the baseline for the ratios.
func compareCountingLatency(t *testing.T) {
	b := newCountingBench(t)
	printRow("median latency, 1 ms to the store", "with a quota", "without")
	eachBinary(func(name, path string) {
		servers := []server{
			b.start(path, time.Millisecond, harness.Settings{"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": b.quota}),
			b.start(path, time.Millisecond, harness.Settings{"GATEWAY_AUDIT_FORWARDED": "all"}),
		}
		printRow(name, latencyOnOneConnection(t, servers, setCredential)...)
	})
}

// compareCountingCPU prints how much CPU time a quota and auditing add to forwarding an authenticated request. The
// baseline for the ratios is haproxy doing all of the same work.
func compareCountingCPU(t *testing.T) {
	b := newCountingBench(t)
	var names []string
	var servers []server
	add := func(name string, s server) {
		names = append(names, name)
		servers = append(servers, s)
	}
	eachBinary(func(name, path string) {
		add(name+": only a credential", b.start(path, 0, harness.Settings{}))
		add(name+": quota", b.start(path, 0, harness.Settings{"GATEWAY_POLICY_FILE": b.quota}))
		add(name+": quota and audit", b.start(path, 0, harness.Settings{"GATEWAY_POLICY_FILE": b.quota, "GATEWAY_AUDIT_FORWARDED": "all"}))
	})
	add("haproxy: jwt_verify, stick table and log line", startHAProxy(t, b.upstream, b.shared["GATEWAY_JWT_SECRET"]))

	var alone [][]float64 // by round
	withRedis := inRounds("%.1f µs", func() (costs []float64) {
		var own []float64
		for _, result := range takeTurns(t, servers, 64, setCredential) {
			own = append(own, float64(result.cpuTime.Microseconds())/result.requests)
			costs = append(costs, float64((result.cpuTime+result.storeTime).Microseconds())/result.requests)
		}
		alone = append(alone, own)
		return costs
	})
	withoutRedis := inRounds("%.1f µs", func() (costs []float64) {
		costs, alone = alone[0], alone[1:]
		return costs
	})
	printRow("CPU time per request, GET 1 KiB", "with Redis", "without Redis")
	for i, name := range names {
		printRow(name, withRedis[i], withoutRedis[i])
	}
}

func pidOf(t *testing.T, redis *redistest.Server) int {
	t.Helper()
	pid, err := strconv.Atoi(redis.Client(t).InfoMap(t.Context(), "server").Item("Server", "process_id"))
	if err != nil {
		t.Fatal(err)
	}
	return pid
}

// startHAProxy starts a haproxy with one thread. It verifies each credential, counts the request for its project, and
// logs it.
func startHAProxy(t *testing.T, upstream server, secret string) server {
	t.Helper()
	address := redistest.FreeAddr(t)
	config := harness.WriteFile(t, "haproxy.cfg", fmt.Sprintf(`
		global
			nbthread 1
			maxconn 1000
			log stdout format raw local0
		defaults
			mode http
			log global
			option httplog
			timeout connect 1m
			timeout client 1m
			timeout server 1m
		listen api
			bind %s
			stick-table type string len 36 size 1k expire 1m store http_req_rate(1m)
			http-request set-var(txn.token) http_auth_bearer,bytes(3)
			http-request deny deny_status 401 unless { var(txn.token),jwt_verify("HS256","%s") -m int 1 }
			http-request track-sc0 var(txn.token),jwt_payload_query('$.project_id')
			http-request deny deny_status 429 if { sc_http_req_rate(0) gt 1000000000 }
			http-reuse always
			server upstream %s
`, address, secret, upstream.address))
	return measured(harness.StartServer(t, exec.CommandContext(t.Context(), "haproxy", "-db", "-f", config), address)) //nolint:gosec // our own arguments
}
