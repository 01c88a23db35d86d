package admission

import (
	"fmt"
	"net/http"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// PermitBody returns an error if size, in bytes, exceeds the route's max_body.
func PermitBody(size int64, route *policy.Route) error {
	limit := route.MaxBody.Value
	if limit == 0 || size <= limit {
		return nil
	}

	return &request.ErrorResponse{
		Status: http.StatusRequestEntityTooLarge, Code: protocol.CodePayloadTooLarge, Limit: limitdef.MaxBody,
		Text: fmt.Sprintf("The request body is larger than %s, the limit for this path.", humanize.ExactSize(limit)),
	}
}
