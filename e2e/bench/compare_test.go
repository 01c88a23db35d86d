package bench

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var against = flag.String("against", "", "path of another gateway binary, for TestCompareWithNginx")

const (
	rounds      = 7                     // each gives every server one second; with -against, the whole run takes under four minutes
	turn        = 50 * time.Millisecond // one server's time slice in a round; a shared machine's speed varies within a second
	connections = 1000                  // for measuring memory
)

// scenarios are the requests that wrk sends, as Lua scripts.
var scenarios = []struct{ name, script string }{
	{"GET 1 KiB", ""},
	{"GET 1 KiB with a credential", setCredential},
	{"POST 1 KiB", `wrk.method = "POST"; wrk.path = "/ok"; wrk.body = string.rep("x", 1024)`},
	{"POST 1 KiB with a credential", `wrk.method = "POST"; wrk.path = "/ok"; wrk.body = string.rep("x", 1024);` + setCredential},
	{"GET 100 KiB", `wrk.path = "/large"`},
	{"POST 100 KiB", `wrk.method = "POST"; wrk.path = "/ok"; wrk.body = string.rep("x", 102400)`},
}

const setCredential = `wrk.headers["Authorization"] = "Bearer " .. os.getenv("CREDENTIAL")`

// server is a process under measurement.
type server struct {
	address string
	pid     int

	storePID int               // PID of its Redis, or 0 if Redis isn't measured
	store    *redistest.Server // its Redis, if a countingBench has started it
}

var kibibyte = strings.Repeat("x", 1024)

func needTools(t *testing.T, tools ...string) {
	t.Helper()
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatalf("%s isn't installed: install it, for example with apt-get install %s", tool, strings.Join(tools, " "))
		}
	}
}

// TestCompareWithNginx prints what forwarding costs nginx, the gateway and, with -against, another
// gateway. They take turns, so that other load on the machine affects all of them.
func TestCompareWithNginx(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	instances := []string{redistest.FreeAddr(t), redistest.FreeAddr(t)}
	upstream := fixture.StartNginx(t, `listen `+instances[0]+`; listen `+instances[1]+`;
		location / { return 200 "`+kibibyte+`"; }
		location /ok { return 200 "ok"; }
		location /large { }`, "")
	shared := harness.Settings{"GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": "http://" + upstream.Address, "GATEWAY_JWT_SECRET": harness.NewSecret()}
	startGateway := func(path string) func(t *testing.T) server {
		return func(t *testing.T) server { return startMeasured(t, path, shared) }
	}
	names := []any{"nginx", "gateway"}
	starts := []func(*testing.T) server{
		func(t *testing.T) server {
			return measured(fixture.StartNginx(t, `location / { proxy_pass http://api; proxy_http_version 1.1; proxy_set_header Connection ""; }`,
				"upstream api { server "+upstream.Address+"; keepalive 1024; keepalive_requests 1000000000; }"))
		},
		startGateway(harness.Binary()),
	}
	if *against != "" {
		names, starts = append(names, "other gateway"), append(starts, startGateway(*against))
	}
	t.Setenv("CREDENTIAL", harness.New(t, shared).Client(t, uuid.New()).Credential)

	printRow("", names...)
	servers := make([]server, len(starts))
	for i, start := range starts {
		servers[i] = start(t)
	}
	for _, scenario := range scenarios {
		printRow("CPU time per request, "+scenario.name, cpuPerRequest(t, servers, scenario.script)...)
	}
	printRow("latency on one connection", latencyOnOneConnection(t, servers, "")...)
	var empty, idle, busy []any
	for _, start := range starts {
		s := start(t)
		before := s.memory(t, "VmRSS")
		for range connections {
			s.connect(t)
		}
		empty = append(empty, fmt.Sprintf("%.0f MiB", before))
		idle = append(idle, fmt.Sprintf("+%.0f MiB", s.memory(t, "VmRSS")-before))
		s = start(t)
		before = s.memory(t, "VmRSS")
		takeTurns(t, []server{s}, connections, "")
		busy = append(busy, fmt.Sprintf("+%.0f MiB", s.memory(t, "VmHWM")-before))
	}
	printRow("memory without connections", empty...)
	printRow(fmt.Sprintf("memory for %d idle connections", connections), idle...)
	printRow(fmt.Sprintf("memory for %d busy connections", connections), busy...)
	fmt.Printf("\nCPU time per request, GET 1 KiB with a credential; the last row is the %s\n", names[len(names)-1])
	compareFeatures(t, shared, append(instances, upstream.Address), servers[len(servers)-1])
}

// compareFeatures prints what routes and instances cost, compared with a gateway without them.
func compareFeatures(t *testing.T, shared harness.Settings, instances []string, plain server) {
	routes := []byte("routes:\n")
	for i := range 100 {
		routes = fmt.Appendf(routes, "  /api/service-%d: {auth: required, upstream: ['http://%s']}\n", i, strings.Join(instances, "', 'http://"))
	}
	var names []string
	var servers []server
	add := func(name string, given harness.Settings) {
		maps.Copy(given, shared)
		names, servers = append(names, name), append(servers, startMeasured(t, harness.Binary(), given))
	}
	add("100 routes, three instances", harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", string(routes))})
	names, servers = append(names, "one route, one instance"), append(servers, plain)
	for i, cell := range cpuPerRequest(t, servers, `wrk.path = "/api/service-57/orders/4711";`+setCredential) {
		printRow(names[i], cell)
	}
}

func printRow(name string, cells ...any) {
	fmt.Printf("%-50s"+strings.Repeat("%18v", len(cells))+"\n", append([]any{name}, cells...)...)
}

func measured(s harness.Server) server { return server{address: s.Address, pid: s.PID} }

// startMeasured starts the gateway binary at path.
func startMeasured(t *testing.T, path string, given harness.Settings) server {
	_, s := startMeasuredGateway(t, path, given)
	return s
}

func startMeasuredGateway(t *testing.T, path string, given harness.Settings) (*harness.Gateway, server) {
	// Audit successes only if the scenario asks for it, so that releases with different defaults do the same work.
	settings := harness.Settings{"GATEWAY_AUDIT_FORWARDED": "errors"}
	maps.Copy(settings, given)

	g := harness.New(t, settings)
	g.Program = path
	g.Run()
	return g, server{address: strings.TrimPrefix(g.URL, "http://"), pid: g.Process.PID}
}

func cpuPerRequest(t *testing.T, servers []server, script string) (cells []any) {
	return inRounds("%.1f µs", func() (costs []float64) {
		for _, result := range takeTurns(t, servers, 64, script) {
			costs = append(costs, float64(result.cpuTime.Microseconds())/result.requests)
		}
		return costs
	})
}

func latencyOnOneConnection(t *testing.T, servers []server, script string) (cells []any) {
	return inRounds("%.0f µs", func() (latencies []float64) {
		for _, s := range servers { // each alone: wrk would count the others' turns as latency
			latencies = append(latencies, float64(takeTurns(t, []server{s}, 1, script)[0].latency.Microseconds()))
		}
		return latencies
	})
}

// inRounds repeats a measurement of several servers. It returns each server's median, followed in parentheses by its
// median ratio to the last server. Ratios are computed within a round, because background load varies.
func inRounds(format string, measure func() []float64) (cells []any) {
	var results [][]float64 // by server, then by round
	for round := range rounds {
		for i, value := range measure() {
			if round == 0 {
				results = append(results, nil)
			}
			results[i] = append(results[i], value)
		}
	}
	for _, r := range results {
		var shares []float64
		for round, last := range results[len(results)-1] {
			shares = append(shares, r[round]/last)
		}
		cells = append(cells, fmt.Sprintf(format+" (%.2f)", median(r), median(shares)))
	}
	return cells
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// connect opens a connection, sends a request on it, and keeps it open until the test ends.
func (s server) connect(t *testing.T) {
	t.Helper()
	conn, err := net.Dial("tcp", s.address) //nolint:noctx // connects at once
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_, err = io.WriteString(conn, "HEAD / HTTP/1.1\r\nHost: api\r\n\r\n")
	status := make([]byte, len("HTTP/1.1 200"))
	if _, readErr := io.ReadFull(conn, status); errors.Join(err, readErr) != nil || !strings.HasSuffix(string(status), "200") {
		t.Fatalf("HEAD /: got %q (error: %v), want status 200", status, errors.Join(err, readErr))
	}
}

// storeTime returns the CPU time that the server's Redis has used, if that is measured.
func (s server) storeTime(t *testing.T) time.Duration {
	t.Helper()
	if s.storePID == 0 {
		return 0
	}
	return server{pid: s.storePID}.cpuTime(t)
}

// cpuTime returns the CPU time that the process has used.
func (s server) cpuTime(t *testing.T) time.Duration {
	t.Helper()
	const tick = 10 * time.Millisecond // the same on every Linux that Go supports
	_, stat, _ := strings.Cut(harness.ReadFile(t, fmt.Sprintf("/proc/%d/stat", s.pid)), ") ")
	fields := strings.Fields(stat)
	user, err := strconv.Atoi(fields[11])
	system, err2 := strconv.Atoi(fields[12])
	if err = errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	return time.Duration(user+system) * tick
}

// memory returns the named field of /proc/PID/status, in MiB.
func (s server) memory(t *testing.T, name string) float64 {
	t.Helper()
	_, rest, _ := strings.Cut(harness.ReadFile(t, fmt.Sprintf("/proc/%d/status", s.pid)), name+":")
	kib, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
	if err != nil {
		t.Fatal(err)
	}
	return kib / 1024
}
