package command

import (
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/configs/certtest"
)

// checkTerminal returns a terminal with the given settings plus the secret and store that gateway check needs.
func checkTerminal(t *testing.T, environ map[string]string) terminal {
	environ["GATEWAY_JWT_SECRET"] = "b1946ac92492d2347c6235b4d2611184"
	environ["GATEWAY_STORE"] = "bolt://" + filepath.Join(t.TempDir(), "locks.db")
	return terminal{t: t, environ: environ}
}

func TestCheck_RequiresACurrentlyValidCertificate(t *testing.T) {
	validForAYearUntil := func(end time.Time) terminal {
		return checkTerminal(t, writeFiles(t, t.TempDir(), tlsFiles(certtest.New(t, end))))
	}

	validForAYearUntil(time.Now().Add(-time.Hour)).fails("check", "GATEWAY_TLS_CERT expired at")
	validForAYearUntil(time.Now().AddDate(2, 0, 0)).fails("check", "GATEWAY_TLS_CERT isn't valid before")
	validForAYearUntil(time.Now().Add(time.Hour)).succeeds("check")
}

func TestCheck_WarnsIfDefaultAuthLetsClientsBypassLimits(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	file := writePolicy(t, "default: {requests_per_minute: 5}")
	s := checkTerminal(t, map[string]string{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": file})
	for _, command := range []string{"check --strict", "policy check --strict"} {
		s.fails(command, "paths without a route: a client can bypass all limits")
		s.with("GATEWAY_PROXY_AUTH", "optional").succeeds(command)
	}

	// Operators run this command when they revoke a key, from a shell that may lack the service's variables.
	s.with("GATEWAY_UPSTREAM", "").succeeds("policy check --strict")
}

func TestCheck_SaysWhichRequestsAreAudited(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	s := checkTerminal(t, map[string]string{"GATEWAY_UPSTREAM": api.URL})
	s.succeeds("check --strict", "that are rejected, fail or are fenced", "set GATEWAY_AUDIT_FORWARDED=all")
	s.with("GATEWAY_AUDIT_FORWARDED", "all").succeeds("check", "audited: lock requests and all forwarded requests")
	s.with("GATEWAY_AUDIT_FORWARDED", "off").succeeds("check", "no forwarded requests")
}

func TestCheck_ListsPublicPathsWithoutAWarning(t *testing.T) {
	api := httptest.NewServer(nil)
	defer api.Close()

	for policy, want := range map[string]string{
		"default: {locks_per_minute: 5}":                     "all other paths",
		"routes: {/: {auth: required}, /hooks: {auth: off}}": "/hooks",
		"routes: {/: {auth: required}}":                      "none",
	} {
		s := checkTerminal(t, map[string]string{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": writePolicy(t, policy)})
		s.succeeds("check --strict", "public paths: "+want)
	}

	if got := checkTerminal(t, map[string]string{}).succeeds("check"); strings.Contains(got, "no credential") {
		t.Errorf("a gateway without an upstream printed %q, want no list of public paths", got)
	}
}
