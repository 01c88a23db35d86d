package faults

import (
	"bytes"
	cryptorand "crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

const adoptedRoutes = `routes:
  /token: {auth: required, key_scheme: Token, key_query: api_key, send_secret: true}
  /basic: {auth: required, key_scheme: Basic, send_secret: true}
`

const secretHeader = "X-Volcano-Gateway-Secret"

// secrets holds a round's keys and all gateway output, to check for leaks. It's safe for concurrent use.
type secrets struct {
	mu    sync.Mutex
	keys  []string
	shown map[string][]byte // output, keyed by where it appeared
}

func (s *secrets) add(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys = append(s.keys, key)
}

func (s *secrets) show(place string, text []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shown[place] = append(s.shown[place], text...)
}

func (s *secrets) has(place, text string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return bytes.Contains(s.shown[place], []byte(text))
}

// leaks describes each place whose output contains a key, in any form that clients send it.
func (s *secrets) leaks() (found []string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	var forms []string
	for _, key := range s.keys {
		forms = append(forms, key, url.QueryEscape(key), asBasic(key))
	}

	for _, place := range slices.Sorted(maps.Keys(s.shown)) {
		isShown := func(form string) bool { return bytes.Contains(s.shown[place], []byte(form)) }
		if i := slices.IndexFunc(forms, isShown); i >= 0 {
			found = append(found, fmt.Sprintf("%s contains the secret %s", place, forms[i]))
		}
	}
	return found
}

func asBasic(key string) string { return base64.StdEncoding.EncodeToString([]byte(key + ":")) }

// startAPI adds an API that requires the upstream secret, and turns on all of the gateways' logging and tracing.
func (s *secrets) startAPI(t *testing.T, d *deployment) {
	secret := cryptorand.Text() + cryptorand.Text()
	s.add(secret)

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		w.Header().Set(secretHeader, request.Header.Get(secretHeader)) // the gateway has to remove it
		if request.Header.Get(secretHeader) == secret {
			fmt.Fprint(w, request.Header.Get("X-Volcano-Project-Id")) //nolint:gosec // only the test reads it
		}
	}))
	t.Cleanup(api.Close)

	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		spans, _ := io.ReadAll(request.Body) // a killed gateway sends a partial body
		s.show("a trace", spans)
	}))
	t.Cleanup(collector.Close)

	addToPolicy(t, d, adoptedRoutes)
	maps.Copy(d.settings, map[string]string{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_SECRET": secret,
		"GATEWAY_AUDIT_LOG": "stderr", "GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_LOG_LEVEL": "debug",
		"OTEL_EXPORTER_OTLP_ENDPOINT": collector.URL, "OTEL_BSP_SCHEDULE_DELAY": "500",
	})
}

// callAPI calls the API, passing the key in a randomly chosen way. The API echoes the project ID that the gateway sent it.
func (r *registryRound) callAPI(gateway int, key string) (status int, project string) {
	ways := []call{
		{path: "/token", authorization: "Bearer " + key},
		{path: "/token", authorization: "Token " + key},
		{path: "/token?api_key=" + url.QueryEscape(key)},
		{path: "/basic", authorization: "Basic " + asBasic(key)},
	}
	got := r.send(r.gateways[gateway].address, ways[rand.IntN(len(ways))])
	r.secrets.show("a response", fmt.Append(got.body, got.header))
	return got.status, string(got.body)
}

// useAPI calls the API as a holder and checks that the API sees the holder's project.
func (r *registryRound) useAPI(h keyHolder, gateway int) (isServed bool) {
	sent := r.now()
	status, project := r.callAPI(gateway, h.key)
	if status == http.StatusOK && project != h.project.String() {
		r.t.Errorf("API call at %v: the API saw project %q, want %s (an empty project may mean that the upstream secret was missing)", sent, project, h.project)
	}

	if status == http.StatusOK || status == http.StatusUnauthorized {
		r.noteHolder(h, gateway, sent, status)
	}
	return status == http.StatusOK
}

// findLeaks reads the gateways' pages and logs and returns the places that contain a secret.
func (r *registryRound) findLeaks() []string {
	signed := r.holdersSoFar()[0]
	poll(r.t, "the API is served", func() bool { return r.useAPI(signed, 0) })
	testkit.Eventually(r.t, "a request to the API is traced", func() bool { return r.secrets.has("a trace", "/token") || r.secrets.has("a trace", "/basic") })

	pages := []string{
		"/", "/projects", "/requests", "/routes", "/status", "/held", "/notices", "/audit?since=1h", "/keys", "/gateways", "/policy", "/metrics",
	}
	for _, c := range r.exported[:min(len(r.exported), 3)] {
		pages = append(pages, "/projects/"+c.project.String())
	}
	for _, path := range pages {
		r.showPage(r.gateways[0].admin, call{path: path})
	}
	r.showPage(r.gateways[0].address, call{path: "/registry/changes?limit=1000", authorization: "Bearer " + r.sign(managerProject, "registry.manage")})

	for _, g := range r.gateways {
		log, err := os.ReadFile(g.log.Name())
		must(r.t, err)
		r.secrets.show(g.log.Name(), log)
	}
	return r.secrets.leaks()
}

func (r *registryRound) showPage(address string, c call) {
	var got reply
	poll(r.t, c.path+" responds", func() bool {
		got = r.send(address, c)
		return !isUndecided(got.status)
	})

	if got.status != http.StatusOK {
		r.t.Errorf("reading %s: got %d, want 200: %.200s", c.path, got.status, got.body)
	}
	r.secrets.show("the page "+c.path, got.body)
}
