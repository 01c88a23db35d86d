package proxy

import (
	"errors"
	"net/http"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/middleware"
)

// challenge adds a WWW-Authenticate header with the route's key_scheme when the gateway responds with 401. Some clients
// send their API key only after such a challenge.
//
// The challenge gets its own header line, ahead of the Bearer challenge. Many clients read only the first line, or only
// one scheme per line.
func (r *route) challenge(c *fasthttp.RequestCtx, err error) {
	if r.KeyScheme == "" || r.KeyScheme == policy.KeySchemeNone || r.Auth == configs.ProxyAuthOff {
		return
	}

	if problem, ok := errors.AsType[*middleware.Problem](err); ok && problem.Status == http.StatusUnauthorized {
		c.Response.Header.Add(fiber.HeaderWWWAuthenticate, r.KeyScheme+` realm="api"`)
	}
}
