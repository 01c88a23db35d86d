package lockcmd

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestClientSettings_RequireAnHTTPScheme(t *testing.T) {
	for _, url := range []string{"localhost:1", "127.0.0.1:1", "htp://localhost:1", "http:/localhost:1", "a-misplaced-key"} {
		s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"LOCKS_URL": url, "LOCKS_KEY": "sk-key"}}
		for _, line := range []string{"locks", "project list"} {
			s.FailsWithout(url, line, "LOCKS_URL: must start with http:// or https://")
		}
	}

	for _, url := range []string{"https://localhost", "HTTP://localhost", ` "http://localhost" # dev`} {
		env := cli.Env{Environ: map[string]string{"LOCKS_URL": url, "LOCKS_KEY": "sk-key"}}
		if _, err := newClient(env); err != nil {
			t.Errorf("LOCKS_URL=%s: got %v, want no error", url, err)
		}
	}
}

func TestClientSettings_NameTheInvalidEntryOfAList(t *testing.T) {
	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"LOCKS_URL": "http://localhost:1, sk-misplaced", "LOCKS_KEY": "sk-key"}}
	for _, line := range []string{"locks", "project list"} {
		s.FailsWithout("sk-misplaced", line, "LOCKS_URL: invalid gateway URL: entry 2 of 2")
	}
}

func TestLocks_UseTheNextGatewayOfAList(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"locks":[{"key":"import","held":true}]}`)
	})
	down := redistest.FreeAddr(t)
	s.Environ["LOCKS_URL"] = "http://" + down + "/, " + s.Environ["LOCKS_URL"] + ","

	got := s.Run("locks")
	if got.Err != nil || !strings.Contains(got.Stdout, "import") || !strings.Contains(got.Stderr, "changed to the gateway") || !strings.Contains(got.Stderr, down) {
		t.Errorf("gateway locks with %s down: want the lock, and a warning that names that gateway, got\n%s", down, got)
	}
}
