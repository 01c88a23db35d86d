package assembly_test

import (
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestGuard_GatewaysShareWindowsAndSmallQuotas(t *testing.T) {
	t.Parallel()
	testkit.AvoidEndOf(12*time.Hour, time.Minute)
	locks, counts := redistest.Start(t), redistest.Start(t)
	for _, rateLimitStore := range []string{"", counts.URL()} {
		for _, limits := range []string{"requests_per_12h: 5, requests_per_minute: 1000000", "requests_per_month: 5"} {
			project := uuid.New()
			first := newRegionalApp(t, project, locks.URL(), rateLimitStore, "default: {"+limits+"}")
			second := newRegionalApp(t, project, locks.URL(), rateLimitStore, "default: {"+limits+"}")
			wantAdmitted(t, first.fence(), first, second)

			// If the guard had left a reservation unsettled, Retry-After would be 1.
			response, body := first.send(0, "GET /", "")
			wait, _ := strconv.Atoi(response.Header.Get("Retry-After"))
			if response.StatusCode != http.StatusTooManyRequests || wait <= 1 {
				t.Errorf("%s, rate limit store %q: got %d with Retry-After %d, want 429 until the period ends: %s",
					limits, rateLimitStore, response.StatusCode, wait, body)
			}
		}
	}
}

func TestGuard_KeepsAPermitUntilItsHandlerReturns(t *testing.T) {
	t.Parallel()
	const policy = "default: {concurrent_requests: 1}"
	project := uuid.New()
	locks, counts := redistest.Start(t), redistest.Start(t)
	first := newRegionalApp(t, project, locks.URL(), counts.URL(), policy)
	second := newRegionalApp(t, project, locks.URL(), counts.URL(), policy)

	first.app.Get("/busy", first.Guard(), func(c *fiber.Ctx) error {
		second.send(http.StatusTooManyRequests, "GET /", "")
		return teapot(c)
	})
	first.send(http.StatusTeapot, "GET /busy", "")
	second.send(http.StatusTeapot, "GET /", "")
}
