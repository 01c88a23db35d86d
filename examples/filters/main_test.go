package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/gatewaytest"
)

func TestHooks_AdmitUserOnlyWhileLoggedIn(t *testing.T) {
	g := start(t)
	jar, err := cookiejar.New(nil)
	must(t, err)
	browser := &http.Client{Jar: jar}

	for _, step := range []struct{ request, form, header, want string }{
		{request: "GET /orders", want: "401"},
		{request: "POST /account/login", form: "user=ada&password=guess", want: "401"},
		{request: "POST /account/login", form: "user=ada&password=engine", want: "200"},
		{request: "GET /account", header: "X-Team: forged", want: `200 {"team":"engines","user":"ada"}`},
		{request: "POST /orders", header: "Sec-Fetch-Site: cross-site", want: "401"},
		{request: "GET /admin", want: "200 the API"},
		{request: "GET /admin", header: "Authorization: Bearer " + g.Key, want: `403 {"error":"This path needs a login`},
		{request: "POST /account/logout", want: "200"},
		{request: "GET /orders", want: "401"},
		{request: "GET /orders", header: "Authorization: Bearer " + g.Key, want: "200 the API"},
	} {
		method, path, _ := strings.Cut(step.request, " ")
		request, err := http.NewRequestWithContext(t.Context(), method, g.URL+path, strings.NewReader(step.form))
		must(t, err)
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if name, value, ok := strings.Cut(step.header, ": "); ok {
			request.Header.Set(name, value)
		}

		response, err := browser.Do(request)
		must(t, err)
		body, err := io.ReadAll(response.Body)
		must(t, err)
		must(t, response.Body.Close())

		if got := fmt.Sprintf("%d %s", response.StatusCode, body); !strings.HasPrefix(got, step.want) {
			t.Errorf("%s with %.30q: got %s, want %s", step.request, step.form+step.header, got, step.want)
		}
	}
}

// start runs the program's hooks and its policy in a real gateway.
func start(t *testing.T) *gatewaytest.Gateway {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "the API") }))
	t.Cleanup(api.Close)

	environ := map[string]string{"GATEWAY_JWT_SECRET": rand.Text() + rand.Text(), "GATEWAY_UPSTREAM": api.URL}
	settings, err := configs.Load(environ)
	must(t, err)

	users := &accounts{password: "engine", port: "0"}
	p := program(users)
	stop, err := p.Start(settings)
	must(t, err)
	t.Cleanup(func() { must(t, stop()) })

	// The account server listens on a random port, so point the policy at it.
	policy, err := os.ReadFile("policy.yaml")
	must(t, err)
	file := filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(file, []byte(strings.ReplaceAll(string(policy), "127.0.0.1:3001", users.listener.Addr().String())), 0o600))

	return gatewaytest.StartWith(t, gateway.Config{
		FindCredential: p.FindCredential, Filters: p.Filters, FilterHeaders: p.FilterHeaders, PolicyFile: file,
	}, environ)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
