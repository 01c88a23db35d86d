package gateway_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/stores"
)

func TestNewCustomer_TokenWorksAtOnceOnAnotherInstance(t *testing.T) {
	t.Parallel()
	config := gateway.Config{Env: []string{"GATEWAY_REGISTRY=" + pgtest.Start(t).NewDatabase(t).URL()}, Registry: stores.Registry}
	first, second := newSiteWith(t, "unlisted_projects: deny", config), newSiteWith(t, "unlisted_projects: deny", config)

	app := newApp(fiber.Config{})
	second.Protect(app)
	app.Get("/", sendOK)
	second.url = serveApp(t, app)

	tokenOf := func(project uuid.UUID) string {
		token, err := first.Sign(auth.Grant{Kind: auth.AuthUser, Project: project, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)})
		must(t, err)
		return token
	}

	for range 3 { // the regular read of the registry may come in between once
		project := uuid.New()
		_, err := first.Customers().Add(t.Context(), project)
		must(t, err)
		second.want(http.StatusOK, "GET /", tokenOf(project))
	}
	second.want(http.StatusForbidden, "GET /", tokenOf(uuid.New()))
}
