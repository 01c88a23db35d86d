package bench

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const highLimit = 1_000_000_000 // a per-minute limit that is never reached

// TestCompareMiddleware prints the CPU time of a Fiber app and its Redis. The app checks a credential, counts the request
// in Redis and logs a line, either with Protect or with the middleware that a team might otherwise assemble.
func TestCompareMiddleware(t *testing.T) {
	if !*compare {
		t.Skip("takes two minutes; run it with make compare")
	}
	needTools(t, "wrk")

	for _, rival := range []string{stackFiber, stackScript} {
		printRow("CPU time with Redis", stackProtect, rival)
		for _, c := range []struct {
			name                 string
			customers, perMinute int
		}{
			{name: "one customer", customers: 1, perMinute: highLimit},
			{name: "1,000 customers", customers: 1000, perMinute: highLimit},
			{name: "1,000 customers with low limits", customers: 1000, perMinute: 2 * noBlocks},
		} {
			t.Run(rival+"/"+c.name, func(t *testing.T) {
				secret := harness.NewSecret()
				issuer := harness.New(t, harness.Settings{"GATEWAY_JWT_SECRET": secret})
				var keys []string
				for range c.customers {
					keys = append(keys, "Bearer "+issuer.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), KeyID: uuid.NewString()}))
				}

				servers := []server{startApp(t, stackProtect, secret, c.perMinute), startApp(t, rival, secret, c.perMinute)}
				for _, s := range servers {
					useEachKey(t, s, keys)
				}
				printRow(c.name, cpuForCustomers(t, servers, keys)...)
			})
		}
	}
}

// startApp runs serveApp in a process of its own, with its own Redis.
func startApp(t *testing.T, stack, secret string, perMinute int) server {
	redis := harness.StartVolatileRedis(t)
	address := redistest.FreeAddr(t)
	policy := harness.WriteFile(t, "policy.yaml", fmt.Sprintf("default: {requests_per_minute: %d}", perMinute))

	cmd := exec.CommandContext(t.Context(), os.Args[0]) //nolint:gosec // this test binary
	cmd.Env = append(os.Environ(), "APP_STACK="+stack, "APP_ADDR="+address, "APP_REDIS="+redis.URL(), "APP_SECRET="+secret,
		"APP_POLICY="+policy, fmt.Sprint("APP_LIMIT=", perMinute))

	s := measured(harness.StartServer(t, cmd, address))
	s.storePID = pidOf(t, redis)
	return s
}
