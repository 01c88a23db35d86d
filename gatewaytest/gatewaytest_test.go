package gatewaytest_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"go.uber.org/goleak"

	"github.com/project-locks/gateway"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/gatewaytest"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("time.Sleep")) // fasthttp's clock goroutine, and its cleaner, which exits late
}

func TestStart_GivesEachTestItsOwnLocks(t *testing.T) {
	for range 2 {
		g := gatewaytest.Start(t)
		client := locks.New(g.URL, g.Key)
		lease, err := client.Acquire(t.Context(), "report", locks.Wait(0))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := lease.Release(context.Background()); err != nil {
				t.Errorf("releasing in a cleanup: %v", err)
			}
		})
		if _, err := client.Acquire(t.Context(), "report", locks.Wait(0)); err == nil {
			t.Error("a second Acquire of a held lock succeeded, want an error")
		}
	}
}

func TestStartWith_RunsHooksWithTheGivenSettings(t *testing.T) {
	api := httptest.NewServer(http.NotFoundHandler())
	defer api.Close()
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(policy, []byte("routes: {/: {auth: required, filters: [tea]}}"), 0o600); err != nil {
		t.Fatal(err)
	}

	g := gatewaytest.StartWith(t, gateway.Config{
		Secret: strings.Repeat("0123456789abcdef", 3), PolicyFile: policy,
		FindCredential: func(c *fiber.Ctx) (string, error) { return c.Query("session"), nil },
		Filters: map[string]fiber.Handler{"tea": func(c *fiber.Ctx) error {
			caller, _ := gateway.CallerOf(c)
			return c.Status(http.StatusTeapot).SendString(caller.Project.String())
		}},
	}, map[string]string{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_JWT_AUDIENCE": "shop"})

	response, err := api.Client().Get(g.URL + "/?session=" + g.Key) //nolint:noctx // the gateway has timeouts
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close() //nolint:errcheck // read to its end
	if body, _ := io.ReadAll(response.Body); string(body) != g.Project.String() {
		t.Errorf("a request with the key got %d %s, want the filter's response with the project %s", response.StatusCode, body, g.Project)
	}
}
