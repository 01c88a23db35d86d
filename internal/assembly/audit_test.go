package assembly_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/configs"
)

func TestGuard_AuditsEveryRequest(t *testing.T) {
	t.Parallel()
	h := newHost(t, fiber.Config{})
	h.app.Use(h.Handler())
	h.app.Get("/tea", h.Guard(), teapot)
	h.app.Get("/fine", h.Guard(), func(*fiber.Ctx) error { return nil })
	h.send(http.StatusOK, "GET /fine", "")
	h.send(http.StatusTeapot, "GET /tea?sugar=2", "")
	must(t, h.Close())

	const request = `"operation":"forward","method":"GET",`
	if h.audit.Count("") != 2 || h.audit.Count(request+`"path":"/fine","status":200`) != 1 || h.audit.Count(request+`"path":"/tea","status":418`) != 1 {
		t.Errorf("want one audit event each for the 200 at /fine and the 418 at /tea; got:\n%s", h.audit)
	}
}

func TestAdmin_ForceReleasesLeaseWhenEmbedded(t *testing.T) {
	t.Parallel()
	h := newHost(t, fiber.Config{})
	h.app.Use(h.Handler())
	h.app.Use("/console", adaptor.HTTPHandler(http.StripPrefix("/console", h.Admin())))
	lease, _ := h.send(http.StatusCreated, "POST /locks/a/lease", ttl)
	form := "credential=" + h.key + "&fencing_token=" + strings.Trim(lease.Header.Get("ETag"), `"`)
	request := h.request("POST /console/projects/"+h.project.String()+"/locks/a/free", form, "content-type", "application/x-www-form-urlencoded")
	request.Host = "localhost"
	response, err := h.app.Test(request, -1)
	must(t, err)
	if response.StatusCode != http.StatusSeeOther {
		t.Errorf("force release in the console: got status %d, want 303", response.StatusCode)
	}
	h.send(http.StatusCreated, "POST /locks/a/lease", ttl)
}

func TestAdmin_AsksForThePassword(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(file, []byte("open sesame\n"), 0o600))
	settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret, "GATEWAY_ADMIN_PASSWORD_FILE": file})
	must(t, err)
	admin := open(t, gateway.Config{Store: newStore(t), Settings: &settings, Logger: slog.New(slog.DiscardHandler)}).Admin()
	for line, private := range map[string]bool{
		"GET /healthz": false, "GET /readyz": false, "GET /readyz/forwarding": false, "GET /metrics": false,
		"GET /": true, "GET /audit": true, "GET /policy": true, "GET /jwks": true, "GET /assets/console.js": true, "POST /projects/p/locks/a/free": true,
	} {
		for password, right := range map[string]bool{"": false, "open": false, "open sesame": true} {
			method, path, _ := strings.Cut(line, " ")
			request, response := httptest.NewRequestWithContext(t.Context(), method, "http://localhost"+path, nil), httptest.NewRecorder()
			if password != "" {
				request.SetBasicAuth("anyone", password)
			}
			admin.ServeHTTP(response, request)
			asked := response.Code == http.StatusUnauthorized && strings.HasPrefix(response.Header().Get("WWW-Authenticate"), "Basic ")
			if asked != (private && !right) {
				t.Errorf("%s with password %q: got status %d and password prompt %t, want prompt %t", line, password, response.Code, asked, private && !right)
			}
		}
	}
}
