package proxy

import (
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// dropFixedHeaders drops upstream headers that the policy's response_headers setting replaces or removes.
func (x *exchange) dropFixedHeaders(r *response) {
	if !x.route.routeSet.hasFixedHeaders {
		return
	}

	// Keep the upstream's Cache-Control if it says private or no-store. Without it, a shared cache could serve one
	// caller's data to another. The only replacement allowed is no-store, the strictest value.
	isPrivate := slices.ContainsFunc(r.headers, func(h header) bool { return h.hasCacheDirective("private") || h.hasCacheDirective("no-store") })
	keepsCacheControl := isPrivate && !hasFixedNoStore(x.route.routeSet.policy)

	r.headers = slices.DeleteFunc(r.headers, func(h header) bool {
		stays := keepsCacheControl && request.IsHeader(h.name, fiber.HeaderCacheControl)
		return !stays && headerrules.IsFixed(x.route.routeSet.policy, h.name)
	})
}

// hasFixedNoStore reports whether the policy's response_headers set Cache-Control: no-store.
func hasFixedNoStore(p *policy.Policy) bool {
	for name, value := range p.ResponseHeaders {
		if strings.EqualFold(name, fiber.HeaderCacheControl) {
			return header{[]byte(name), []byte(value)}.hasCacheDirective("no-store")
		}
	}
	return false
}

// hasCacheDirective reports whether h is a Cache-Control header containing directive, with or without an argument.
func (h header) hasCacheDirective(directive string) bool {
	return request.IsHeader(h.name, fiber.HeaderCacheControl) && headerrules.HasCacheDirective(h.value, directive)
}
