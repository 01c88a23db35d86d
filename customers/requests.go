package customers

import (
	"context"
	"net/http"
	"net/url"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
)

// Requests returns the audit events of a project's requests with the given request id, X-Request-Id or trace id. It
// returns the latest 1,000 at most, oldest first. The error is [ErrNotFound] for another project's request, and for one
// that isn't in the audit history. A request takes about a second to get there.
func (c *Client) Requests(ctx context.Context, project uuid.UUID, id string) ([]audit.Event, error) {
	if err := checkURLText("request id", id); err != nil {
		return nil, err
	}

	type response struct {
		Project uuid.UUID     `json:"project_id"`
		Events  []audit.Event `json:"events"`
	}
	r := call{method: http.MethodGet, path: projectPath(project) + "/requests?id=" + url.QueryEscape(id), isReport: true}
	got, err := fetch(ctx, c, r, func(got *response) bool { return got.Project == project && got.Events != nil })

	if err == nil && len(got.Events) == 0 {
		return nil, notFound("the audit history has no request with this id in this project")
	}
	return got.Events, err
}
