package checkcmd

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/systemd"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestCheck_RequiresACurrentlyValidCertificate(t *testing.T) {
	validForAYearUntil := func(end time.Time) clitest.Terminal {
		return clitest.CheckTerminal(t, app, clitest.WriteFiles(t, t.TempDir(), clitest.TLSFiles(certtest.New(t, end))))
	}

	validForAYearUntil(time.Now().Add(-time.Hour)).Fails("check", "GATEWAY_TLS_CERT expired at")
	validForAYearUntil(time.Now().AddDate(2, 0, 0)).Fails("check", "GATEWAY_TLS_CERT isn't valid before")
	validForAYearUntil(time.Now().Add(time.Hour)).Succeeds("check")
}

func TestCheck_AcceptsLimitsWithoutRoutes(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	file := clitest.WritePolicy(t, "default: {requests_per_minute: 5}")
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": file})
	s.Succeeds("check --strict")
	s.Succeeds("policy check --strict", "public paths: none")
}

func TestCheck_SaysWhichRequestsAreAudited(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": api.URL})
	s.With("GATEWAY_AUDIT_FORWARDED", "errors").Succeeds("check --strict", "that are rejected, fail or are fenced", "set GATEWAY_AUDIT_FORWARDED=all")
	s.Succeeds("check", "audited: lock requests and all forwarded requests")
	s.With("GATEWAY_AUDIT_FORWARDED", "off").Succeeds("check", "no forwarded requests")
}

func TestCheck_ListsPublicPathsWithoutAWarning(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	for policy, want := range map[string]string{
		"default: {locks_per_minute: 5}":                     "none",
		"routes: {/: {auth: required}, /hooks: {auth: off}}": "/hooks",
		"routes: {/: {auth: optional}}":                      "/",
	} {
		s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, policy)})
		s.Succeeds("check --strict", "public paths: "+want)
	}

	if got := clitest.CheckTerminal(t, app, map[string]string{}).Succeeds("check"); strings.Contains(got, "no credential") {
		t.Errorf("a gateway without an upstream printed %q, want no list of public paths", got)
	}
}

func TestCheck_NeedsATempDirOnlyToBufferBodies(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	locksOnly := clitest.CheckTerminal(t, app, map[string]string{})
	forwarding := locksOnly.With("GATEWAY_UPSTREAM", api.URL)
	streaming := forwarding.With("GATEWAY_POLICY_FILE", clitest.WritePolicy(t, "routes: {/: {auth: required, buffer_body: false}}"))
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))

	forwarding.Fails("check", "set TMPDIR")
	streaming.Succeeds("check")
	locksOnly.Succeeds("check")
}

func TestCheck_SaysHowToTrustAnUpstream(t *testing.T) {
	api := httptest.NewTLSServer(nil)
	defer api.Close()

	err := app.Run(t.Context(), cli.Env{Environ: map[string]string{
		"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": "bolt://" + filepath.Join(t.TempDir(), "locks.db"), "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "routes: {/: {send_secret: true}}"),
	}, Stdout: io.Discard, Stderr: io.Discard}, []string{"check"})
	clitest.WantTexts(t, fmt.Sprint(err), "GATEWAY_UPSTREAM_SECRET isn't set", "SSL_CERT_FILE", "docs/upstreams.md#upstreams-with-tls")
}

func TestCheck_ConnectsToTheUpstream(t *testing.T) {
	upstream, err := net.Listen("tcp", redistest.FreeAddr(t))
	if err != nil {
		t.Fatal(err)
	}
	url := "http://" + upstream.Addr().String()
	check := func() (string, error) {
		var out bytes.Buffer
		err := app.Run(t.Context(), cli.Env{Environ: map[string]string{
			"GATEWAY_JWT_SECRET": strings.Repeat("k", 32), "GATEWAY_STORE": "bolt://" + filepath.Join(t.TempDir(), "locks.db"), "GATEWAY_UPSTREAM": url,
		}, Stdout: &out, Stderr: io.Discard}, []string{"check"})
		return out.String(), err
	}
	if out, err := check(); err != nil || !strings.Contains(out, "upstream "+url+" accepts connections") {
		t.Errorf("check with the upstream running: got %q, %v; want a report that it accepts connections", out, err)
	}
	_ = upstream.Close()
	if _, err := check(); err == nil || !strings.Contains(err.Error(), "GATEWAY_UPSTREAM: "+url+": ") {
		t.Errorf("check with the upstream stopped: got %v, want an error that names GATEWAY_UPSTREAM", err)
	}
}

func TestCheck_PrintsWarnings(t *testing.T) {
	environ := map[string]string{
		"GATEWAY_STORE":       "bolt://" + filepath.Join(t.TempDir(), "locks.db"),
		"GATEWAY_JWT_SECRET":  strings.Repeat("k", 32),
		"GATEWAY_JWT_ISSUER":  `"acme"`,
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "default: {requests_per_minute: 5, caller_requests_per_minute: 5}"),
	}
	clitest.WantTexts(t, clitest.Printed(t, app, environ, "", "check"), "warning: GATEWAY_JWT_ISSUER", "make it lower", ":1: requests_per_minute: has no effect")
	strict := app.Run(t.Context(), cli.Env{Environ: environ, Stdout: io.Discard, Stderr: io.Discard}, []string{"check", "--strict"})
	clitest.WantTexts(t, fmt.Sprint(strict), "--strict: fix")
}

func TestCheck_IgnoresAnUpstreamThatGetsNoRequests(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()
	environ := map[string]string{
		"GATEWAY_STORE":       "bolt://" + filepath.Join(t.TempDir(), "locks.db"),
		"GATEWAY_JWT_SECRET":  strings.Repeat("k", 32),
		"GATEWAY_UPSTREAM":    "http://" + redistest.FreeAddr(t),
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "routes: {/: {upstream: '"+api.URL+"'}}"),
	}
	clitest.WantTexts(t, clitest.Printed(t, app, environ, "", "check"), "GATEWAY_UPSTREAM: has no effect", "upstream "+api.URL+" accepts connections")
}

func TestCheck_SuggestsServiceCommandIfNoSettingsAreSet(t *testing.T) {
	installed := t.TempDir()
	if err := os.WriteFile(filepath.Join(installed, systemd.ServiceCommand), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		environ map[string]string
		want    bool
	}{
		{map[string]string{"PATH": installed}, true},
		{map[string]string{"PATH": t.TempDir()}, false},
		{map[string]string{"PATH": installed, "GATEWAY_JWT_SECRET": "short"}, false},
	} {
		err := app.Run(t.Context(), cli.Env{Environ: c.environ, Stdout: io.Discard, Stderr: io.Discard}, []string{"check"})
		if err == nil || strings.Contains(err.Error(), "sudo gateway-service check") != c.want {
			t.Errorf("check with %v: got %v, want an error (suggesting gateway-service: %t)", c.environ, err, c.want)
		}
	}
}
