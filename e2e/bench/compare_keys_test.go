package bench

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// keysPolicy is the usual plan of TestCompareUsualPlan. Its limits are low enough that each request waits for Redis.
const keysPolicy = `
unlisted_projects: allow
default: {requests_per_minute: 1000, requests_per_hour: 50000, credits_per_month: 100000}
routes: {/: {auth: required, cost: 1}}`

// TestCompareKeys prints what it costs to count each key's usage, compared with the previous release, and to enforce a
// key's monthly quota. There are 1,000 busy customers with one key each, and CPU time includes Redis.
func TestCompareKeys(t *testing.T) {
	if !*compare {
		t.Skip("takes three minutes; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	b := newKeysBench(t)

	t.Run("proxy", func(t *testing.T) { b.compare(t, b.startProxy, harness.Binary(), harness.PreviousBinary(t)) })
	t.Run("Protect", func(t *testing.T) {
		b.compare(t, b.startApp, buildApp(t, harness.RepoPath(".")), buildApp(t, harness.PreviousSource(t)))
	})
}

// keysBench starts servers that each have their own Redis, and a copy of the same registry.
type keysBench struct {
	countingBench
	managers   uuid.UUID
	managerKey string
	registry   string // the file's contents

	keys           []customers.Key
	issued, signed []string // as Authorization header values
}

func newKeysBench(t *testing.T) *keysBench {
	b := &keysBench{countingBench: newCountingBench(t), managers: uuid.New()}
	issuer := harness.New(t, b.shared)
	b.managerKey = issuer.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: b.managers, Permissions: []string{"registry.manage"}})

	file := filepath.Join(t.TempDir(), "registry.db")
	c := b.clientOf(t, b.startProxy(t, harness.Binary(), b.settings(t, file)))
	for range 1000 {
		project, err := c.Add(t.Context(), uuid.New())
		if err != nil {
			t.Fatal(err)
		}
		key, err := c.IssueKey(t.Context(), project.ID, customers.KeyOptions{})
		if err != nil {
			t.Fatal(err)
		}

		b.keys = append(b.keys, key)
		b.issued = append(b.issued, "Bearer "+key.Secret)
		b.signed = append(b.signed, "Bearer "+issuer.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project.ID, KeyID: uuid.NewString()}))
	}
	b.registry = harness.ReadFile(t, file) // no write is in progress
	return b
}

func (b *keysBench) compare(t *testing.T, start func(*testing.T, string, harness.Settings) server, current, previous string) {
	startCopy := func(path string) server {
		return start(t, path, b.settings(t, harness.WriteFile(t, "registry.db", b.registry)))
	}
	plain, old, limited := startCopy(current), startCopy(previous), startCopy(current)

	c := b.clientOf(t, limited)
	for _, key := range b.keys {
		if _, err := c.UpdateKey(t.Context(), key.Project, key.ID, customers.Limit("credits_per_month", 50_000)); err != nil {
			t.Fatal(err)
		}
	}

	for _, row := range []struct {
		name    string
		servers []server
		keys    []string
	}{
		{"signed keys: this and the previous release", []server{plain, old}, b.signed},
		{"issued keys: this and the previous release", []server{plain, old}, b.issued},
		{"issued keys: with and without a quota", []server{limited, plain}, b.issued},
	} {
		t.Run(row.name, func(t *testing.T) {
			for _, s := range row.servers {
				useEachKey(t, s, row.keys)
			}
			printRow(row.name, cpuForCustomers(t, row.servers, row.keys)...)
		})
	}
}

func (b *keysBench) settings(t *testing.T, registry string) harness.Settings {
	return harness.Settings{
		"GATEWAY_REGISTRY": "bolt://" + registry, "GATEWAY_REGISTRY_MANAGERS": b.managers.String(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", keysPolicy), "GATEWAY_AUDIT_FORWARDED": "all",
	}
}

func (b *keysBench) clientOf(t *testing.T, s server) *customers.Client {
	c, err := customers.New("http://"+s.address, b.managerKey)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func (b *keysBench) startProxy(t *testing.T, path string, settings harness.Settings) server {
	counting := b.countingBench
	counting.t = t // stops the server when the subtest ends
	return counting.start(path, 0, settings)
}

func (b *keysBench) startApp(t *testing.T, path string, settings harness.Settings) server {
	redis := harness.StartVolatileRedis(t)
	address := redistest.FreeAddr(t)
	maps.Copy(settings, harness.Settings{
		"APP_ADDR": address, "GATEWAY_STORE": redis.URL(), "GATEWAY_JWT_SECRET": b.shared["GATEWAY_JWT_SECRET"], "GATEWAY_AUDIT_LOG": os.DevNull,
	})

	cmd := exec.CommandContext(t.Context(), path)
	for name, value := range settings {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	s := measured(harness.StartServer(t, cmd, address))
	s.storePID = pidOf(t, redis)
	return s
}

// buildApp builds testdata/app against the gateway's source in dir.
func buildApp(t *testing.T, dir string) string {
	path := filepath.Join(t.TempDir(), "app")
	if err := harness.Build(dir, harness.RepoPath("e2e/bench/testdata/app/main.go"), path); err != nil {
		t.Fatal(err)
	}
	return path
}
