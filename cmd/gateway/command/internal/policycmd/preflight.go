package policycmd

import (
	"cmp"
	"fmt"
	"io"
	"net/http"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// explainPreflights prints how CORS preflights are handled. The plain argument is an OPTIONS request without preflight headers.
func explainPreflights(table io.Writer, routes *routing.Table, plain *fasthttp.RequestHeader, check ipCheck) {
	check.lists.Project = nil // a preflight has no credential

	var header fasthttp.RequestHeader
	plain.CopyTo(&header)
	header.Set(fasthttp.HeaderOrigin, "https://app.example.com")
	outcomeFor := func(method string) string {
		header.Set(fasthttp.HeaderAccessControlRequestMethod, method)
		return preflightOutcome(routes, &header, check)
	}

	// Route patterns can't specify OPTIONS, so its outcome is that of any method without a pattern of its own. List
	// only the methods whose outcome differs from that baseline.
	usual := outcomeFor(http.MethodOptions)
	rest := "any method"
	for _, method := range routekey.Methods {
		if outcome := outcomeFor(method); outcome != usual {
			fmt.Fprintf(table, "A browser's preflight for %s %s\n", method, outcome)
			rest = "any other method"
		}
	}
	fmt.Fprintf(table, "A browser's preflight for %s %s\n", rest, usual)
}

// preflightOutcome returns the end of a sentence about a preflight, like "gets 401 because …".
func preflightOutcome(routes *routing.Table, header *fasthttp.RequestHeader, check ipCheck) string {
	kind := preflight.KindOf(header, false)
	request := describe.Request(header, describe.Has{})
	if plain := routes.Covering(request.Path); kind.ActionOn(&plain.Effective) == preflight.Answer {
		asked := string(header.Peek(fasthttp.HeaderAccessControlRequestMethod))
		return cmp.Or(check.refusal(routes.PreflightIPs(asked, request.Path)), answerOutcome(plain.CORS))
	}

	switch route, err := routes.Match(&request); {
	case err != nil:
		return "is not forwarded: " + notForwarded(request.Path, err)
	case check.refusal(route.AllowedIPs) != "":
		return check.refusal(route.AllowedIPs)
	case route.Auth == policy.AuthDeny:
		return "gets 403 because of " + route.Name() + "."
	case kind.ActionOn(&route.Effective) == preflight.Check && route.NeedsCredential():
		return "gets 401 because " + route.Name() + " requires a credential."
	default:
		return "is forwarded without a credential because of " + route.Name() + "."
	}
}

// answerOutcome is like preflightOutcome, for a route where the gateway answers CORS preflights itself.
func answerOutcome(cors policy.Inherited[*policy.CORS]) string {
	answer := "gets 204 from the gateway because of the cors setting on route " + cors.From
	if cors.Value.AllowsAll() {
		return answer + "."
	}
	return answer + ", or 403 if its origin isn't listed there."
}
