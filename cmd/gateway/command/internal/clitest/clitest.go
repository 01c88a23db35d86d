// Package clitest provides helpers for testing commands. A [Terminal] runs command lines, and a [Gateway] gives them a
// server to call.
package clitest

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

// Printed runs a command and returns its stdout and stderr, with single spaces between words.
func Printed(t *testing.T, app cli.Program, environ map[string]string, stdin string, args ...string) string {
	t.Helper()
	var out testkit.Log
	if err := app.Run(t.Context(), cli.Env{Environ: environ, Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &out}, args); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, &out)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

// WantFailure runs a command and checks that it exits with 1 and that stderr contains want.
func WantFailure(ctx context.Context, t *testing.T, app cli.Program, env cli.Env, want string, args ...string) {
	t.Helper()
	var stderr strings.Builder
	env.Stderr = &stderr
	if code := app.Execute(ctx, env, args); code != 1 || !strings.Contains(stderr.String(), want) {
		t.Errorf("%q: got exit code %d and %q, want 1 and %q", args, code, &stderr, want)
	}
}

// WantTexts checks that got contains every string in wants.
func WantTexts(t *testing.T, got string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(got, want) {
			t.Errorf("output doesn't contain %q: %s", want, got)
		}
	}
}

// WritePolicy writes text to a new policy file and returns its path.
func WritePolicy(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// WriteFiles writes each setting's text to its own file in dir, and returns a map from setting to file path.
func WriteFiles(t *testing.T, dir string, texts map[string]string) map[string]string {
	t.Helper()
	environ := map[string]string{}
	for setting, text := range texts {
		environ[setting] = filepath.Join(dir, setting)
		if err := os.WriteFile(environ[setting], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return environ
}

// TLSFiles returns a certificate and its key in the form that [WriteFiles] takes.
func TLSFiles(pair certtest.Pair) map[string]string {
	return map[string]string{"GATEWAY_TLS_CERT": pair.Cert, "GATEWAY_TLS_KEY": pair.Key}
}

// IDOf returns the ID of an issued or adopted key.
func IDOf(key string) string { return issuedkey.HashOf([]byte(key)).ID() }

// EmptyList is the response of a registry that has no projects.
const EmptyList = `{"projects":[],"next_cursor":""}`
