package middleware

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/mask"
	"github.com/project-locks/gateway/internal/records/registry"
	"github.com/project-locks/gateway/internal/records/registry/changes"
)

// registryCall is a manager's request to the registry.
type registryCall struct {
	*Admission
	ctx    context.Context
	author registry.Author

	project uuid.UUID // project that the path names
	keyID   string    // key that the path names, decoded
	query   url.Values
	body    []byte

	status int // status of the response, if the call succeeds
}

// registryRoute is one of the calls.
type registryRoute struct {
	method     string
	path       string // below /registry; the second and the fourth segment stand for a project and a key id
	handle     func(*registryCall) (any, error)
	parameters []string // those of the query
	hasBody    bool
}

var registryRoutes = []registryRoute{
	{method: fiber.MethodGet, path: "projects", handle: (*registryCall).listProjects, parameters: []string{"limit", "cursor", "name"}},
	{method: fiber.MethodGet, path: "projects/*", handle: (*registryCall).showProject},
	{method: fiber.MethodPut, path: "projects/*", handle: (*registryCall).createProject, hasBody: true},
	{method: fiber.MethodPatch, path: "projects/*", handle: (*registryCall).patchProject, hasBody: true},
	{method: fiber.MethodDelete, path: "projects/*", handle: (*registryCall).removeProject},

	{method: fiber.MethodGet, path: "projects/*/keys", handle: (*registryCall).listKeys, parameters: []string{"limit", "cursor"}},
	{method: fiber.MethodPost, path: "projects/*/keys", handle: (*registryCall).issueKey, hasBody: true},
	{method: fiber.MethodPatch, path: "projects/*/keys/*", handle: (*registryCall).shortenKey, hasBody: true},
	{method: fiber.MethodDelete, path: "projects/*/keys/*", handle: (*registryCall).revokeKey, parameters: []string{"signed"}},

	{method: fiber.MethodGet, path: "changes", handle: (*registryCall).listChanges, parameters: []string{"limit", "cursor", "project"}},
}

var errNoSuchCall = &Problem{
	Status: fiber.StatusNotFound, Code: CodeNotFound,
	Text: "Not found. The registry's paths are /registry/projects, /registry/projects/{uuid}, …/keys, …/keys/{id} and /registry/changes.",
}

// serve parses the request, and returns the body of the response.
func (call *registryCall) serve(c *fiber.Ctx, method string) (any, error) {
	path, query, _ := strings.Cut(string(c.Request().Header.RequestURI()), "?")
	segments := strings.Split(strings.TrimPrefix(path, registryPath+"/"), "/")
	route, err := findRegistryRoute(method, segments)
	if err != nil {
		return nil, err
	}

	if err := call.parsePath(segments); err != nil {
		return nil, err
	}
	if call.query, err = adminapi.ParseQuery(mask.Tokens(query), route.parameters...); err != nil {
		return nil, Invalid("The query is invalid: " + err.Error() + ".")
	}

	if call.body, err = readBody(c); err != nil {
		return nil, problem(err)
	}
	if len(call.body) > 0 && !route.hasBody {
		return nil, Invalid("This call takes no body; remove it.")
	}

	if route.method == fiber.MethodGet { // the registry itself catches up before a change
		if err := call.registry().CatchUp(call.ctx); err != nil {
			return nil, unread(err)
		}
	}
	return route.handle(call)
}

// unread is the error of a call that only reads.
func unread(err error) error { return fmt.Errorf("%w: %w", changes.ErrNotApplied, err) }

func findRegistryRoute(method string, segments []string) (*registryRoute, error) {
	if method == fiber.MethodHead {
		method = fiber.MethodGet
	}

	pattern := slices.Clone(segments)
	for i := 1; i < len(pattern); i += 2 {
		if pattern[i] != "" {
			pattern[i] = "*"
		}
	}
	path := strings.Join(pattern, "/")

	var allowed []string
	for i, route := range registryRoutes {
		switch {
		case route.path != path:
		case route.method == method:
			return &registryRoutes[i], nil
		case route.method == fiber.MethodGet:
			allowed = append(allowed, fiber.MethodGet, fiber.MethodHead)
		default:
			allowed = append(allowed, route.method)
		}
	}

	if len(allowed) == 0 {
		return nil, errNoSuchCall
	}
	refusal := problemByStatus[fiber.StatusMethodNotAllowed]
	refusal.Allow = strings.Join(allowed, ", ")
	return nil, &refusal
}

func (call *registryCall) parsePath(segments []string) (err error) {
	if len(segments) > 1 {
		if call.project, err = parseProjectID("The project in the path", segments[1]); err != nil {
			return err
		}
	}
	if len(segments) > 3 {
		if call.keyID, err = url.PathUnescape(segments[3]); err != nil {
			return Invalid("The key id in the path must be percent-encoded.")
		}
	}
	return nil
}

func parseProjectID(what, text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil || !isUUID([]byte(text)) || id == uuid.Nil {
		return uuid.Nil, Invalid(what + " must be a project's UUID in its 36-character form; /registry/projects?name= finds it by its name.")
	}
	return id, nil
}
