package manual

import (
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// The example has its own test for its hooks. This test covers the whole program.
func TestExamples_Filters(t *testing.T) {
	t.Parallel()
	address := redistest.FreeAddr(t)
	_, port, _ := net.SplitHostPort(redistest.FreeAddr(t)) // the address is always valid
	policy := harness.WriteFile(t, "policy.yaml", strings.ReplaceAll(harness.ReadFile(t, "../../examples/filters/policy.yaml"), "3001", port))

	g := harness.New(t, nil)
	g.URL = "http://" + address
	worker := g.Client(t, uuid.New())
	secretFile := harness.WriteFile(t, "secret", g.Settings["GATEWAY_JWT_SECRET"])
	gateway := fmt.Sprintf("GATEWAY_ADDR=%s GATEWAY_ADMIN_ADDR=%s GATEWAY_STORE=%s GATEWAY_JWT_SECRET_FILE=%s "+
		"GATEWAY_POLICY_FILE=%s GATEWAY_UPSTREAM=%s ACCOUNT_PORT=%s ADA_PASSWORD=engine exec %s ",
		address, redistest.FreeAddr(t), harness.BoltURL(t), secretFile, policy,
		fixture.StartStaticAPI(t, http.StatusOK, "an order"), port, fixture.BuildExample(t, "filters"))
	program := fixture.StartExample(t, worker, "", gateway+"serve")
	program.UntilPrinted("serving", 1)

	jar, _ := cookiejar.New(nil) // never fails
	browser := &http.Client{Jar: jar, Timeout: harness.MaxWait}
	visit := func(want, line, form string, headers ...string) {
		t.Helper()
		method, path, _ := strings.Cut(line, " ")
		r, err := http.NewRequestWithContext(t.Context(), method, g.URL+path, strings.NewReader(form))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		for pair := range slices.Chunk(headers, 2) {
			r.Header.Set(pair[0], pair[1])
		}

		response, err := browser.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()          //nolint:errcheck // read to its end
		body, _ := io.ReadAll(response.Body) // checked below
		if got := fmt.Sprint(response.StatusCode, " ", response.Header.Get("X-Frame-Options"), " ", string(body)); !strings.HasPrefix(got, want) {
			t.Errorf("%s with %q: got %s, want %s", line, headers, got, want)
		}
	}

	visit("200", "POST /account/login", "user=ada&password=engine")
	visit(`200 SAMEORIGIN {"team":"engines","user":"ada"}`, "GET /account", "", "X-Team", "forged")
	visit("403", "GET /admin", "", "Authorization", "Bearer "+worker.Credential)
	visit("400", "GET /ADMIN", "")
	worker.UntilDecided(harness.Acquire("key", uuid.New(), 60)).Granted(http.StatusCreated)

	// These commands would fail if they called Start, because the port that it listens on is in use.
	for args, want := range map[string]string{
		"version": ", in github.com/project-locks/gateway/examples ", "check": "filters: helmet, recent-login, team",
		"health": "", "run job -- echo held": "held",
	} {
		if out := fixture.StartExample(t, worker, "", gateway+args).WantSuccess(); !strings.Contains(out, want) {
			t.Errorf("%s printed %q, want it to contain %q", args, out, want)
		}
	}

	harness.Rewrite(t, secretFile, rand.Text()+rand.Text())
	program.UntilPrinted("keys loaded", 4) // the gateway and the hook each log it at startup and again now
	visit("200 SAMEORIGIN an order", "GET /orders", "")

	program.Signal(syscall.SIGTERM)
	if out := program.WantSuccess(); !strings.Contains(out, `"reason":"filter recent-login: This path`) || strings.Contains(out, "policy.yaml:") {
		t.Errorf("the program printed %s, want an audit line for the refusal and no policy warning", out)
	}
}
