package lockcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/text/encoding/charmap"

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

// keyForms is the clients' shared table of saved keys; clients/conformance/README.md describes it.
type keyForms struct {
	Files  []struct{ Name, Bytes, Key string }
	Values []struct{ Name, Text, Key string }
}

func TestClientSettings_ReadEveryFormOfASavedKey(t *testing.T) {
	var forms keyForms
	text, err := os.ReadFile("../../../../../clients/conformance/keys.json")
	if err := cmp.Or(err, json.Unmarshal(text, &forms)); err != nil {
		t.Fatal(err)
	}

	var sent atomic.Value
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		sent.Store(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
		w.WriteHeader(http.StatusBadRequest)
	})
	wantKey := func(form, want string) {
		for _, args := range [][]string{{"locks"}, {"project", "list"}} {
			sent.Store("")
			if got := s.Run(args...); sent.Load() != want {
				t.Errorf("%s: gateway %s sent the key %q, want %q:\n%s", form, args[0], sent.Load(), want, got)
			}
		}
	}

	for _, value := range forms.Values {
		s.Environ["LOCKS_KEY"] = value.Text
		wantKey("LOCKS_KEY with "+value.Name, value.Key)
	}

	s.Environ["LOCKS_KEY"] = ""
	s.Environ["LOCKS_KEY_FILE"] = filepath.Join(t.TempDir(), "key")
	for _, file := range forms.Files {
		content, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(file.Bytes))
		if err := cmp.Or(err, os.WriteFile(s.Environ["LOCKS_KEY_FILE"], content, 0o600)); err != nil {
			t.Fatal(err)
		}
		wantKey("the file "+file.Name, file.Key)
	}
}
