package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/gatewaytest"
)

func search(words string) []string { return strings.Fields(words) }

func TestEmbedding_HandlerSetsThePriceAndOtherErrorsAreFree(t *testing.T) {
	const routes = "default: {credits_per_month: 100}\nroutes: {/search: {cost: 10, cost_header: X-Credits-Used}}"
	path := filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(path, []byte(routes), 0o600))

	g := gatewaytest.New(t, gateway.Config{PolicyFile: path})
	app := fiber.New()
	g.Protect(app)
	app.Use(limiter.New(limiter.Config{Max: 3, Expiration: time.Hour}))
	// fragment: embedding.md X-Credits-Used

	project := uuid.New()
	key := g.Key(auth.Grant{Kind: auth.ServiceRole, Project: project})
	for _, c := range []struct {
		target     string
		wantStatus int
		wantUsed   int64
	}{
		{target: "/search?q=a+b", wantStatus: http.StatusOK, wantUsed: 3},
		{target: "/search", wantStatus: http.StatusNotFound, wantUsed: 4},
		{target: "/search/mistyped", wantStatus: http.StatusNotFound, wantUsed: 4},
		{target: "/search?q=a", wantStatus: http.StatusTooManyRequests, wantUsed: 4},
	} {
		request := httptest.NewRequest(http.MethodGet, c.target, nil)
		request.Header.Set("Authorization", "Bearer "+key)
		response, err := app.Test(request, -1)
		must(t, err)

		quota, err := g.Customers().Quota(t.Context(), project)
		must(t, err)
		if used := quota.CreditsPerMonth.Used; response.StatusCode != c.wantStatus || used != c.wantUsed {
			t.Errorf("GET %s: got status %d and %d credits used so far, want %d and %d", c.target, response.StatusCode, used, c.wantStatus, c.wantUsed)
		}
	}
}
