package clitest

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/testkit"
)

// Outcome is a command's output and error.
type Outcome struct {
	Stdout, Stderr string
	Err            error
}

func (o Outcome) String() string {
	return fmt.Sprintf("error: %v\nstdout: %s\nstderr: %s", o.Err, o.Stdout, o.Stderr)
}

// Terminal runs commands in one environment.
type Terminal struct {
	T       *testing.T
	App     cli.Program // the commands that it can run
	Environ map[string]string
	Stdin   string
}

// TerminalAt returns a terminal whose LOCKS_URL points to handler.
func TerminalAt(t *testing.T, app cli.Program, handler http.HandlerFunc) Terminal {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return Terminal{T: t, App: app, Environ: map[string]string{"LOCKS_URL": server.URL, "LOCKS_KEY": "sk-manager"}}
}

// CheckTerminal returns a terminal with the given settings plus the secret and store that gateway check needs.
func CheckTerminal(t *testing.T, app cli.Program, environ map[string]string) Terminal {
	environ["GATEWAY_JWT_SECRET"] = "b1946ac92492d2347c6235b4d2611184"
	environ["GATEWAY_STORE"] = "bolt://" + filepath.Join(t.TempDir(), "locks.db")
	return Terminal{T: t, App: app, Environ: environ}
}

// With returns a copy of the terminal with one environment variable changed.
func (s Terminal) With(name, value string) Terminal {
	s.Environ = maps.Clone(s.Environ)
	s.Environ[name] = value
	return s
}

// WithStdin returns a terminal whose commands read text from stdin.
func (s Terminal) WithStdin(text string) Terminal {
	s.Stdin = text
	return s
}

// OldKey is the prefix of the keys that tests import. In their CSV files, $ stands for it.
const OldKey = "key-of-the-old-app-"

// WithKeyFile returns a terminal that supplies the lines on stdin, with $ replaced by OldKey.
func (s Terminal) WithKeyFile(lines ...string) Terminal {
	s.Stdin = strings.ReplaceAll(strings.Join(lines, "\n"), "$", OldKey)
	return s
}

// Run runs a command.
func (s Terminal) Run(args ...string) Outcome {
	s.T.Helper()

	var stdout bytes.Buffer
	var stderr testkit.Log // a command may point the default logger at it, which running gateways use too
	err := s.App.Run(s.T.Context(), cli.Env{Environ: s.Environ, Stdin: strings.NewReader(s.Stdin), Stdout: &stdout, Stderr: &stderr}, args)
	return Outcome{stdout.String(), stderr.String(), err}
}

// Succeeds runs a command line, which it splits at spaces, and returns its stdout. The command must succeed and print every
// string in want.
func (s Terminal) Succeeds(line string, want ...string) string {
	s.T.Helper()
	got := s.Run(strings.Fields(line)...)
	if got.Err != nil {
		s.T.Fatalf("gateway %s failed:\n%s", line, got)
	}
	s.wantTexts(line, got, want)
	return got.Stdout
}

// Fails is like Succeeds, but the command must fail.
func (s Terminal) Fails(line string, want ...string) string {
	s.T.Helper()
	got := s.Run(strings.Fields(line)...)
	if got.Err == nil {
		s.T.Fatalf("gateway %s succeeded, want an error:\n%s", line, got)
	}
	s.wantTexts(line, got, want)
	return got.Stdout
}

// FailsWithout is like Fails, and also checks that the command doesn't print the misleading text.
func (s Terminal) FailsWithout(misleading, line string, want ...string) {
	s.T.Helper()
	got := s.Run(strings.Fields(line)...)
	if got.Err == nil || strings.Contains(got.String(), misleading) {
		s.T.Errorf("gateway %s:\n%s\nwant an error without %q", line, got, misleading)
	}
	s.wantTexts(line, got, want)
}

// wantTexts checks that a command's output contains every string in want. Runs of whitespace count as one space.
func (s Terminal) wantTexts(line string, got Outcome, want []string) {
	s.T.Helper()
	for _, text := range want {
		if !strings.Contains(strings.Join(strings.Fields(got.String()), " "), text) {
			s.T.Errorf("gateway %s doesn't print %q:\n%s", line, text, got)
		}
	}
}

// Word runs a command that must print a single word, like an ID or a key, on one line of stdout. It returns that word.
func (s Terminal) Word(line string, want ...string) string {
	s.T.Helper()
	out := s.Succeeds(line, want...)
	if words := strings.Fields(out); len(words) != 1 || out != words[0]+"\n" {
		s.T.Fatalf("gateway %s prints %q, want one word on one line", line, out)
	}
	return strings.TrimSpace(out)
}

// Screen runs a command line and returns what a terminal of this width shows. A width of 0 stands for a pipe.
func (s Terminal) Screen(width int, line string) string {
	s.T.Helper()

	var screen testkit.Log
	out := table.SizedWriter{Writer: &screen, Width: width}
	env := cli.Env{Environ: s.Environ, Stdin: strings.NewReader(s.Stdin), Stdout: out, Stderr: out, StderrIsTerminal: width > 0}
	s.App.Execute(s.T.Context(), env, strings.Fields(line))
	return screen.String()
}

// WantCounts checks how often each text appears on the screen, regardless of line breaks.
func (s Terminal) WantCounts(width int, line string, counts map[string]int) {
	s.T.Helper()
	screen := s.Screen(width, line)
	for text, want := range counts {
		if got := strings.Count(strings.Join(strings.Fields(screen), " "), text); got != want {
			s.T.Errorf("gateway %s at width %d printed %q %d times, want %d:\n%s", line, width, text, got, want, screen)
		}
	}
}
