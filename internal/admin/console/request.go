package console

import (
	"net/http"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// maxAttempts is how many events with one request id a page shows.
const maxAttempts = 500

type requestData struct {
	ID      string
	Events  []*audit.Entry // the oldest first
	More    bool           // there are older ones
	Omitted []string       // kinds of requests that get no event
	History *History
}

func (c *Console) request(w http.ResponseWriter, r *http.Request) {
	id, err := uuid.Parse(r.PathValue("id"))
	if err != nil {
		c.notFound(w, r, "No such request", "A request id is a UUID. Clients get it in the response header X-Volcano-Request-Id.")
		return
	}
	h, status := c.history(), http.StatusOK
	q := audit.Query{RequestID: id.String(), Limit: maxAttempts}
	found := h.find(r.Context(), q)
	h.readCoverage(r.Context())
	if len(found.Entries) == 0 {
		if status = http.StatusNotFound; h.Problem != nil {
			status = http.StatusServiceUnavailable
		}
	}
	c.render(w, r, status, "request", requestData{id.String(), found.Entries, !found.Next.IsZero(), auditlog.Omitted(c.AuditForwarded(), q, found), h})
}
