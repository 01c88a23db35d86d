package policy

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/reload"
)

func acceptAll(*Policy) error { return nil }

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestOpen_WithoutPath(t *testing.T) {
	f, err := Open("", slog.Default(), acceptAll)
	if err != nil {
		t.Fatal(err)
	}
	f.Reload()
	if got := f.Current().Project(billing).LocksPerMinute; got != DefaultLocksPerMinute {
		t.Errorf("without a file: got %d locks per minute, want the default", got)
	}
	if got := f.Status(); got != (Status{}) {
		t.Errorf("without a file: got status %+v, want the zero value", got)
	}
	if err := f.Close(); err != nil {
		t.Error(err)
	}
}

func TestOpen_Errors(t *testing.T) {
	missing, invalid := filepath.Join(t.TempDir(), "missing.yaml"), filepath.Join(t.TempDir(), "policy.yaml")
	write(t, invalid, "x: 1")
	for path, want := range map[string]string{
		missing: "open " + missing + ": no such file or directory",
		invalid: invalid + ":1: x: unknown field; check its spelling and indentation: here you can use blocked_ips, compress, default, error_format, issuers, plans, projects, rate_limit_reset, response_headers, routes, send_plan, send_real_ip or unlisted_projects",
	} {
		if f, err := Open(path, slog.Default(), acceptAll); err == nil || err.Error() != want || f != nil {
			t.Errorf("Open: got error %v, want %s", err, want)
		}
		if policy, err := Read(path); err == nil || err.Error() != want || policy != nil {
			t.Errorf("Read: got error %v, want %s", err, want)
		}
	}
}

func TestFile_KeepsLastGoodPolicy(t *testing.T) {
	const revoking = "projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {revoked_keys: [key_a]}\n"
	path := filepath.Join(t.TempDir(), "policy.yaml")
	write(t, path, revoking)
	f, err := Open(path, slog.Default(), acceptAll)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // never fails
	good := f.Status()
	version := fmt.Sprintf("%x", sha256.Sum256([]byte(revoking)))[:12]
	if good.Path != path || good.Version != version || good.Projects != 1 || good.LoadedAt.IsZero() {
		t.Errorf("after Open: got status %+v, want version %s with one project", good, version)
	}

	for i, bad := range []string{"", "\n", "# Revoked keys\n\n", "projects: [", "projects:\n  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {revoked: [key_a]}\n"} {
		write(t, path, bad)
		f.Reload()
		s := f.Status()
		if !f.Current().Project(billing).Revoked("key_a") {
			t.Errorf("the invalid file %q replaced the last good policy", bad)
		}
		if s.Version != version || s.Projects != 1 || s.Failures != i+1 || !strings.HasPrefix(s.LastError, path) {
			t.Errorf("reloading %q: got status %+v, want the old version and %d failures", bad, s, i+1)
		}
	}

	write(t, path, "{}")
	f.Reload()
	if f.Current().Project(billing).Revoked("key_a") {
		t.Errorf("the next good policy was not loaded: %+v", f.Status())
	}
	if s := f.Status(); s.Version == version || s.Projects != 0 || s.Reloads != 1 || s.LastError != "" {
		t.Errorf("reloading a valid file: got status %+v, want a new version, no projects, one reload and no error", s)
	}
}

func TestFile_LoadsRejectedPolicyOnceItsKeyFileIsUsable(t *testing.T) {
	const keys = `{"keys":[{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`
	dir := t.TempDir()
	path, keyFile := filepath.Join(dir, "policy.yaml"), filepath.Join(dir, "keys.json")
	write(t, path, "{}")

	synctest.Test(t, func(t *testing.T) {
		log := slog.New(slog.DiscardHandler)
		issuers := auth.NewIssuers(log)
		defer issuers.Close() //nolint:errcheck // never fails
		f, err := Open(path, log, func(p *Policy) error { return issuers.Set(p.Issuers()) })
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close() //nolint:errcheck // never fails

		for _, step := range []struct {
			path, text string
			applies    bool
		}{
			{path, "issuers: {login: {audience: api, project_claim: tid, jwks_file: keys.json}}\n" + inProject("revoked_keys: [a]"), false},
			{keyFile, keys[:40], false},
			{keyFile, keys, true},
		} {
			write(t, step.path, step.text)
			time.Sleep(5 * time.Second)
			synctest.Wait()

			s := f.Status()
			if f.Current().Project(billing).Revoked("a") != step.applies || (s.LastError == "") != step.applies || s.Failures != 1 {
				t.Errorf("after writing %q: got status %+v, want one failure, and the new policy applied: %t", step.text, s, step.applies)
			}
		}
	})
}

func TestStatus_JSON(t *testing.T) {
	at := time.Date(2026, 11, 2, 3, 4, 5, 0, time.UTC)
	text, err := json.Marshal([]Status{{}, {"p", "v", 1, reload.Status{LoadedAt: at, Reloads: 2, Failures: 3, LastError: "e", LastAttemptAt: at}}})
	if err != nil {
		t.Fatal(err)
	}
	want := `[{"path":"","version":"","projects":0,"reloads":0,"failures":0,"last_error":""},` +
		`{"path":"p","version":"v","projects":1,"loaded_at":"2026-11-02T03:04:05Z","reloads":2,"failures":3,"last_error":"e","last_attempt_at":"2026-11-02T03:04:05Z"}]`
	if string(text) != want {
		t.Errorf("Status as JSON:\ngot:  %s\nwant: %s", text, want)
	}
}
