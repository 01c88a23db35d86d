package lockbench

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// behind returns a contender that puts the store behind gateways with these settings. By default they write the audit log,
// but keep the history in memory.
func (s lockStore) behind(name string, settings ...string) contender {
	return s.behindBinary(name, *binary, settings...)
}

func (s lockStore) behindBinary(name, path string, settings ...string) contender {
	return contender{name, func(t *testing.T, l layout) service {
		g := startGateways(t, path, l, append([]string{"GATEWAY_STORE=" + s.url(t, l.delay), "GATEWAY_AUDIT_HISTORY=memory"}, settings...))
		return service{try: g.locker(3600, ""), wait: g.locker(3600, "wait=55"), gateways: g.pids, stores: s.pids}
	}}
}

// gateways is a group of gateways that share one store.
type gateways struct {
	hosts          []*fasthttp.HostClient
	pids           []int
	authorizations []string // one for each project
}

func startGateways(t *testing.T, path string, l layout, settings []string) gateways {
	secret, policy := rand.Text()+rand.Text(), filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(policy, []byte("default: {locks_per_minute: 1000000000, max_leases: 1000000}"), 0o600))
	var g gateways
	for range max(1, l.projects) {
		key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
		must(t, err)
		g.authorizations = append(g.authorizations, "Bearer "+key)
	}
	for i := range l.gateways {
		addr := redistest.FreeAddr(t)
		cmd := exec.CommandContext(t.Context(), path, "serve")
		cmd.Env = append([]string{
			"GATEWAY_ADDR=" + addr, "GATEWAY_ADMIN_ADDR=127.0.0.1:0", "GATEWAY_JWT_SECRET=" + secret, "GATEWAY_POLICY_FILE=" + policy,
			"GATEWAY_LOG_LEVEL=warn",
		}, settings...)
		g.pids, g.hosts = append(g.pids, launch(t, cmd)), append(g.hosts, &fasthttp.HostClient{Addr: addr})
		testkit.Eventually(t, "the gateway grants locks", func() bool {
			unlock, err := g.locker(5, "")(i, "first")
			return err == nil && unlock() == nil
		})
	}
	return g
}

// launch starts a command with the test's context, and shows its errors if the test fails.
func launch(t *testing.T, cmd *exec.Cmd) (pid int) {
	log := &testkit.Log{}
	cmd.Stderr = log
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Wait() // the context has killed it
		if t.Failed() {
			t.Logf("%s: %.2000s", cmd.Path, log)
		}
	})
	return cmd.Process.Pid
}

// locker returns a function that acquires locks with the given TTL in seconds and Prefer header.
func (g gateways) locker(ttl int, prefer string) lockFunc {
	body := fmt.Sprintf(`{"ttl_seconds":%d}`, ttl)
	return func(client int, key string) (func() error, error) {
		host, request := g.hosts[client%len(g.hosts)], fasthttp.AcquireRequest()
		request.SetRequestURI("http://" + host.Addr + "/locks/" + key + "/lease")
		request.Header.Set("Authorization", g.authorizations[client%len(g.authorizations)])
		request.Header.Set("X-Volcano-Lock-Token", uuid.NewString())
		request.Header.Set("Prefer", prefer)
		request.SetBodyString(body)
		return func() error {
			defer fasthttp.ReleaseRequest(request)
			request.ResetBody()
			return send(host, fasthttp.MethodDelete, request, fasthttp.StatusNoContent)
		}, send(host, fasthttp.MethodPost, request, fasthttp.StatusCreated)
	}
}

func send(host *fasthttp.HostClient, method string, request *fasthttp.Request, want int) error {
	response := fasthttp.AcquireResponse()
	defer fasthttp.ReleaseResponse(response)
	request.Header.SetMethod(method)
	if err := host.Do(request, response); err != nil || response.StatusCode() == want {
		return err
	}
	return fmt.Errorf("%s: %d %s", method, response.StatusCode(), response.Body())
}
