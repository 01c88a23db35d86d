package gateway_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/stores"
)

func TestUnknownPlan_AppServesOnlyWhatAGatewayInFrontHasCounted(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).NewDatabase(t).URL()
	both := startChainTo(t, newSiteWithRegistry(t, database, "plans: {free: {}}"), func(upstream string) *site {
		return newSiteWithRegistry(t, database, "plans: {free: {}, pro: {}}", "GATEWAY_UPSTREAM="+upstream)
	})
	defer both.stop()

	project := uuid.New()
	_, err := both.front.Customers().Add(t.Context(), project, customers.Plan("pro"))
	must(t, err)
	key := both.front.Key(auth.Grant{Project: project})

	testkit.Eventually(t, "the app refuses a direct request because of the plan", func() bool {
		response := both.app.open("GET /a", key, nil)
		body := readAll(t, response)
		<-both.arrived // the channel would otherwise fill up
		return response.StatusCode == http.StatusServiceUnavailable && strings.Contains(body, "doesn't define this project's plan")
	})
	both.front.want(http.StatusOK, "GET /a", key)
}

func TestUnknownPlan_RefusedFileAppliesOnceItsCustomersHaveMoved(t *testing.T) {
	t.Parallel()
	s := newSiteWithRegistry(t, pgtest.Start(t).NewDatabase(t).URL(), "plans: {free: {}, starter: {}}")
	app := newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/", sendOK)
	s.url = serveApp(t, app)

	project := uuid.New()
	_, err := s.Customers().Add(t.Context(), project, customers.Plan("free"))
	must(t, err)
	key := s.Key(auth.Grant{Project: project})

	s.setPolicy("plans: {starter: {}}\nroutes: {/: {auth: deny}}")
	s.want(http.StatusOK, "GET /", key)

	_, err = s.Customers().Update(t.Context(), project, customers.Plan("starter"))
	must(t, err)
	testkit.Eventually(t, "the refused file applies", func() bool {
		response := s.open("GET /", key, nil)
		readAll(t, response)
		return response.StatusCode == http.StatusForbidden
	})
}

// newSiteWithRegistry is like newSite, but keeps its store and its registry in a PostgreSQL database.
func newSiteWithRegistry(t *testing.T, database, policy string, env ...string) *site {
	t.Helper()
	env = append(env, "GATEWAY_STORE="+database, "GATEWAY_REGISTRY="+database, "GATEWAY_STORE_TIMEOUT=30s")
	return newSiteWith(t, policy, gateway.Config{Stores: stores.FromSettings, Registry: stores.Registry, Env: env})
}
