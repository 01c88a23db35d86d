package admin

import (
	"net/http"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/adminapi"
)

// serveNames serves GET /policy/names, which maps project ids to names. Unnamed projects are omitted.
func (c Config) serveNames(w http.ResponseWriter, r *http.Request) {
	if _, err := adminapi.ParseQuery(r.URL.RawQuery); err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}

	current := c.Policy()
	names := map[uuid.UUID]string{}
	for _, project := range current.IDs() {
		if name := current.Project(project).Name; name != "" {
			names[project] = name
		}
	}

	adminapi.Respond(w, http.StatusOK, names)
}
