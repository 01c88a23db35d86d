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
	More    bool           // true if there are older events
	Omitted []string       // sentences about the kinds of requests that aren't recorded
	History *History
}

// request serves the page of one request id, with an event for each attempt.
func (c *Console) request(w http.ResponseWriter, r *http.Request) {
	id, err := uuid.Parse(r.PathValue("id"))
	if err != nil {
		c.notFound(w, r, "No such request", "A request id is a UUID. Clients get it in the response header X-Volcano-Request-Id.")
		return
	}

	h := c.history()
	q := audit.Query{RequestID: id.String(), Limit: maxAttempts}
	found := h.find(r.Context(), q)
	h.readCoverage(r.Context())

	var status int
	switch {
	case len(found.Entries) > 0:
		status = http.StatusOK
	case h.Problem != nil:
		status = http.StatusServiceUnavailable
	default:
		status = http.StatusNotFound
	}

	omitted := auditlog.Omitted(c.AuditForwarded(), q, found)
	c.render(w, r, status, "request", requestData{ID: id.String(), Events: found.Entries, More: !found.Next.IsZero(), Omitted: omitted, History: h})
}
