package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// sdk is a process running testdata/express/sdk.js.
type sdk struct {
	t       *testing.T
	cmd     *exec.Cmd
	stdin   io.WriteCloser
	printed harness.Output
}

// startSDK starts the named npm client library and waits until it is ready to call the gateway.
func startSDK(t *testing.T, g *harness.Gateway, name string) *sdk {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.MaxWait)
	t.Cleanup(cancel)

	s := &sdk{t: t, cmd: exec.CommandContext(ctx, "node", "testdata/express/sdk.js", name)} //nolint:gosec // our own arguments
	s.cmd.Env = append(os.Environ(), "API_URL="+g.URL+"/v1")
	s.cmd.Stdout = &s.printed
	s.cmd.Stderr = os.Stderr
	s.stdin, _ = s.cmd.StdinPipe() // if this fails, so does Start
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}

	s.untilPrinted("ready")
	return s
}

func (s *sdk) untilPrinted(line string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the client prints "+line, func() bool { return strings.Contains(s.printed.String(), line) })
}

// call makes the client send its request.
func (s *sdk) call(key string) {
	_, _ = io.WriteString(s.stdin, key) // a failed write shows up in sdk.want
	_ = s.stdin.Close()
}

// want waits for the client to exit and checks its output.
func (s *sdk) want(lines ...string) {
	s.t.Helper()
	err := s.cmd.Wait()
	if want := "ready\n" + strings.Join(lines, "\n") + "\n"; err != nil || s.printed.String() != want {
		s.t.Errorf("%v printed %q and ended with %v, want %q", s.cmd.Args, s.printed.String(), err, want)
	}
}

func TestSDKs_OpenAIStreamSurvivesTokenExpiry(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	expired, setExpired := context.WithCancel(t.Context())
	model := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		const part = `data: {"choices":[{"index":0,"delta":{"content":%q}}]}` + "\n\n"
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprintf(w, part, "before")
		_ = http.NewResponseController(w).Flush() // the client notices a failed flush

		<-expired.Done()
		fmt.Fprintf(w, part+"data: [DONE]\n\n", "after")
	}))
	t.Cleanup(model.Close)

	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": model.URL})
	openai := startSDK(t, g, "openai")
	token := g.Mint(t, auth.Grant{Kind: auth.AuthUser, Project: uuid.New(), ExpiresAt: time.Now().Add(10 * time.Second)})
	openai.call(token)
	openai.untilPrinted("before")

	// A subscription ends at the first check after the token expires. That check examines the OpenAI stream first.
	if got := g.ClientWith(t, token).Do(harness.Get("/v1/events")); got.Status != http.StatusOK {
		t.Fatalf("the subscription got %v, want 200", got)
	}
	setExpired()
	openai.want("before", "after")
}

func TestSDKs_FailWhenMonthlyQuotaIsUsedUp(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	testkit.AvoidMidnight(3 * time.Minute)
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)

	usual, with402 := uuid.New(), uuid.New()
	policy := fmt.Sprintf("default: {requests_per_month: 1}\nprojects: {%s: {used_up_status: 402}}", with402)
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy)})
	usedUpKey := func(project uuid.UUID) string {
		c := g.Client(t, project)
		c.Do(harness.Get("/")).Want(http.StatusOK, "")
		return c.Credential
	}
	keys := map[string]string{"429": usedUpKey(usual), "402": usedUpKey(with402)}

	for _, c := range []struct{ client, status string }{{"openai", "429"}, {"openai", "402"}, {"got", "402"}} {
		client := startSDK(t, g, c.client)
		client.call(keys[c.status])
		client.want("failed: " + c.status)
	}

	ctx, cancel := context.WithTimeout(t.Context(), harness.MaxWait)
	defer cancel()
	curl := exec.CommandContext(ctx, "curl", "--disable", "--silent", "--noproxy", "*", "--retry", "3", //nolint:gosec // our own arguments
		"--header", "Authorization: Bearer "+keys["402"], g.URL+"/v1/models")
	if body, err := curl.Output(); err != nil || strings.Count(string(body), `"quota_used_up"`) != 1 {
		t.Errorf("curl --retry printed %q and ended with %v, want one refusal", body, err)
	}
}
