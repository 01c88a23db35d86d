package admin

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/health"
)

// serveReady serves GET /readyz.
func (c Config) serveReady(w http.ResponseWriter, r *http.Request) {
	err := c.Ready(r.Context())
	writeHealth(w, err, c.Problems())
}

// writeHealth responds with 200 if err is nil and 503 otherwise. The "warning" field lists the titles of the problems.
// If err describes one of those problems, its title isn't repeated there.
func writeHealth(w http.ResponseWriter, err error, problems []health.Problem) {
	status := http.StatusOK
	body := map[string]string{"status": "ok"}
	if err != nil {
		status = http.StatusServiceUnavailable
		body = map[string]string{"status": "unavailable", "error": err.Error()}
	}

	named, _ := errors.AsType[health.Error](err)
	var titles []string
	for _, problem := range problems {
		if !problem.IsSame(named.Problem) && !slices.Contains(titles, problem.Title) {
			titles = append(titles, problem.Title)
		}
	}
	if len(titles) > 0 {
		body["warning"] = strings.Join(titles, "\n")
	}

	adminapi.Respond(w, status, body)
}
