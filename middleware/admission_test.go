package middleware

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
)

func TestAdmission_CountsAnOldSecretOncePerRequest(t *testing.T) {
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{bytes.Repeat([]byte("n"), 32), secret}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	credentials, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	key, err := auth.Mint(secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	a := &Admission{Credentials: credentials, Policy: func() *policy.Policy { return nil }}
	c := &fasthttp.RequestCtx{}
	c.SetUserValue(recordKey{}, &Record{})
	c.Request.Header.Set(fiber.HeaderAuthorization, "Bearer "+key)
	for range 3 {
		if _, err := a.Authenticate(c); err != nil {
			t.Fatal(err)
		}
	}
	if got := a.OldSecrets.Load(); got != 1 {
		t.Errorf("counted %d times, want 1", got)
	}
}

func TestAdmission_WarnsOnceAboutAFieldOfTheWrongType(t *testing.T) {
	for name, c := range map[string]struct {
		admission *Admission
		warnings  int
	}{
		"Usage":      {&Admission{Usage: "meter"}, 1},
		"Registry":   {&Admission{Registry: 1}, 1},
		"Traffic":    {&Admission{Traffic: &usage.Meter{}}, 1},
		"unset":      {&Admission{}, 0},
		"typed nils": {&Admission{Usage: (*usage.Meter)(nil), Registry: (*registry.Registry)(nil), Traffic: (*traffic.Monitor)(nil)}, 0},
	} {
		var log bytes.Buffer
		app := NewApp(Observer{Admission: c.admission, Logger: slog.New(slog.NewTextHandler(&log, nil))}, c.admission.Enter)
		for range 2 {
			response, err := app.Test(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/orders", nil), -1)
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close() // it's in memory
			if response.StatusCode != http.StatusOK {
				t.Errorf("%s: a request got status %d, want 200", name, response.StatusCode)
			}
		}

		if got := log.String(); strings.Count(got, "level=WARN") != c.warnings || strings.Count(got, "Admission."+name+":") != c.warnings {
			t.Errorf("%s: two requests logged %q, want %d warnings that name the field", name, got, c.warnings)
		}
	}
}
