package gateway_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/gatewaytest"
)

func TestSign_UsesTheCurrentSecretIssuerAndAudience(t *testing.T) {
	t.Parallel()
	const nextSecret = "fedcba9876543210fedcba9876543210"
	secretFile := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(secretFile, []byte(testSecret+"\n"), 0o600))

	s, app := &site{t: t}, newApp(fiber.Config{})
	s.Embedded = gatewaytest.New(t, gateway.Config{
		Env: []string{"GATEWAY_JWT_SECRET_FILE=" + secretFile, "GATEWAY_JWT_ISSUER=shop", "GATEWAY_JWT_AUDIENCE=api"},
	})
	s.Protect(app)
	app.Get("/", sendOK)
	s.url = serveApp(t, app)

	sign := func() string {
		token, err := s.Sign(auth.Grant{Kind: auth.AuthUser, Project: s.Project, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)})
		must(t, err)
		return token
	}
	useSecrets := func(secrets ...string) {
		must(t, os.WriteFile(secretFile, []byte(strings.Join(secrets, "\n")), 0o600))
		s.Reload()
	}

	before := sign()
	s.want(http.StatusOK, "GET /", before)

	useSecrets(nextSecret, testSecret)
	during := sign()
	useSecrets(nextSecret)
	s.want(http.StatusUnauthorized, "GET /", before)
	s.want(http.StatusOK, "GET /", during)
}

func TestSign_GrantsOnlyTheListedPermissions(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/", sendOK)
	app.Get("/admin", s.GuardFor(policy.Requirement{Roles: []auth.Kind{auth.ServiceRole}, Permissions: []string{"admin"}}), sendOK)
	s.url = serveApp(t, app)

	for want, permissions := range map[int][]string{http.StatusForbidden: nil, http.StatusOK: {"*"}} {
		key, err := s.Sign(auth.Grant{Kind: auth.ServiceRole, Project: s.Project, Permissions: permissions})
		must(t, err)
		s.want(http.StatusOK, "GET /", key)
		s.want(want, "GET /admin", key)
		s.want(want, "GET /locks/a", key)
	}
}

func TestSign_RefusesWhatWouldNotWork(t *testing.T) {
	t.Parallel()
	const publicKeys = `{"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "a", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`
	keyFile := filepath.Join(t.TempDir(), "jwks.json")
	must(t, os.WriteFile(keyFile, []byte(publicKeys), 0o600))
	user := auth.Grant{Kind: auth.AuthUser, Project: uuid.New(), UserID: "ada"}

	if _, err := gatewaytest.New(t, gateway.Config{}).Sign(user); err == nil {
		t.Error("a user's token that never expires: got nil, want an error")
	}

	user.ExpiresAt = time.Now().Add(time.Hour)
	settings, err := configs.Load(map[string]string{"GATEWAY_JWKS_FILE": keyFile})
	must(t, err)
	withoutSecret := gatewaytest.New(t, gateway.Config{Settings: &settings})
	if _, err := withoutSecret.Sign(user); err == nil || !strings.Contains(err.Error(), "Config.Secret") {
		t.Errorf("signing without a secret: got %v, want an error that names Config.Secret", err)
	}
}
