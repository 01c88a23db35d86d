package manual

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestReadme_MiddlewareBillsEverythingOnSIGTERM(t *testing.T) {
	t.Parallel()
	const requests = 50
	redis, address := harness.StartRedis(t), redistest.FreeAddr(t)
	g := harness.New(t, harness.Settings{"GATEWAY_STORE": redis.URL()}) // started later, to read the bill

	section := readmeSection(t, "Use it as middleware")
	policy := harness.WriteFile(t, "policy.yaml", strings.Split(harness.ReadFile(t, section), "`")[1]) // the first code span
	source := strings.NewReplacer("127.0.0.1:3000", address, "policy.yaml", policy).Replace(fixture.CodeBlocks(t, section, "go")[0])
	program := filepath.Join(t.TempDir(), "app")
	if err := harness.Build(harness.RepoPath("."), harness.WriteFile(t, "main.go", source), program); err != nil {
		t.Fatal(err)
	}

	environ := harness.Settings{"REDIS_URL": redis.URL(), "JWT_SECRET": g.Settings["GATEWAY_JWT_SECRET"]}
	app := harness.StartProcess(t, harness.CommandOf(t, program, environ))
	app.UntilListening(address)

	project := uuid.New()
	client := g.Via("http://"+address).Client(t, project)
	for range requests {
		if got := client.Do(harness.Get("/hello")); got.Body != "Hello, "+project.String() || got.Number("X-RateLimit-Limit") != 1000 {
			t.Fatalf("got %v with the headers %v, want a greeting for %s and a limit of 1000", got, got.Header, project)
		}
	}
	app.Signal(syscall.SIGTERM)
	if code := app.Wait(); code != 0 {
		t.Errorf("after SIGTERM, the app exited with code %d, want 0", code)
	}

	g.Run()
	if got := fixture.UsageTotal(t, g).Requests; got != requests {
		t.Errorf("after SIGTERM, %d requests were billed, want %d", got, requests)
	}
}
