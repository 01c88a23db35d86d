package proxy

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/edge/routing"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/middleware"
)

func TestFailingRoute_CountsOnlyFailuresOfTheAPI(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		err    error
		upload *upload
		cause  string // empty if it's no problem
	}{
		"server error":         {status: 500, cause: "5xx"},
		"unreachable":          {err: upstreamUnavailable("", nil), cause: "couldn't be reached"},
		"hangs":                {err: errResponseTimeout, cause: "didn't respond in time"},
		"client left first":    {err: errClientLeft, cause: "client left"},
		"scanner":              {status: 404},
		"abandoned upload":     {err: errClientLeft, upload: &upload{}},
		"slow client":          {err: fiber.ErrRequestTimeout},
		"fence that has ended": {err: &middleware.Problem{Status: 409, Code: middleware.CodeLeaseEnded}},
	} {
		synctest.Test(t, func(t *testing.T) {
			watch := traffic.Start(traffic.Config{Logger: slog.New(slog.DiscardHandler)})
			defer watch.Close() //nolint:errcheck // never fails

			x := &exchange{proxy: &Proxy{traffic: watch}, route: &route{Route: &routing.Route{}}, upload: c.upload}
			x.response.status = c.status
			for range 20 {
				x.noteForRoute(c.err)
			}
			time.Sleep(30 * time.Second)

			problems := watch.Problems()
			if (len(problems) > 0) != (c.cause != "") || !strings.Contains(fmt.Sprint(problems), c.cause) {
				t.Errorf("%s, 20 times: got the problems %v, want the cause %q", name, problems, c.cause)
			}
		})
	}
}
