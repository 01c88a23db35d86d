package apicall

import (
	"bytes"
	"maps"
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// VaryByCredential adds the headers that can carry the request's credential to the response's Vary header, so that a
// shared cache doesn't serve one caller's response to another.
//
// The headers depend on the route rather than on what was sent, because a cache goes by the Vary of the response that it
// stored: without it, an anonymous response would be served to callers who are logged in.
func VaryByCredential(r *request.Record, to *fasthttp.ResponseHeader, route *policy.Route) {
	isIdentified := r.ProjectID != "" // a fence or a guard can identify the caller even with auth: off
	if route.Auth == configs.ProxyAuthOff && !isIdentified {
		return
	}

	// RFC 9111 forbids sharing the response to a request with Authorization unless it's public, but nginx shares it.
	if !r.Terms.IsPreflight && !slices.ContainsFunc(to.PeekAll(fiber.HeaderCacheControl), allowsSharing) {
		AddVary(to, fiber.HeaderAuthorization)
	}

	if route.KeyHeader != "" {
		AddVary(to, route.KeyHeader)
	}
}

// allowsSharing reports whether a Cache-Control value explicitly allows shared caching.
func allowsSharing(value []byte) bool {
	return headerrules.HasCacheDirective(value, "public") || headerrules.HasCacheDirective(value, "s-maxage")
}

// AddVary adds name to the response's Vary header. It merges multiple Vary headers into one because nginx before 1.23
// reads only the last.
func AddVary(to *fasthttp.ResponseHeader, name string) {
	lists := to.PeekAll(fiber.HeaderVary)
	if len(lists) == 0 {
		to.SetCanonical(utils.UnsafeBytes(fiber.HeaderVary), utils.UnsafeBytes(name)) // copies both arguments
		return
	}

	var names [][]byte
	for _, list := range lists {
		for other := range bytes.SplitSeq(list, []byte(",")) {
			if other = bytes.TrimSpace(other); len(other) > 0 && !request.IsHeader(other, name) {
				names = append(names, other)
			}
		}
	}

	vary := bytes.Join(append(names, []byte(name)), []byte(", "))
	if slices.ContainsFunc(names, func(other []byte) bool { return string(other) == "*" }) {
		vary = []byte("*") // "*" already covers every header, and nginx recognizes it only as the sole value
	}

	if len(lists) > 1 {
		deleteVary(to)
	}
	to.SetBytesV(fiber.HeaderVary, vary)
}

// deleteVary removes the Vary headers. Del shuffles the other headers, but the order of those with the same name
// matters, so deleteVary adds repeated headers again. fasthttp stores cookies separately.
func deleteVary(from *fasthttp.ResponseHeader) {
	values := map[string][]string{}
	for name, value := range from.All() {
		if !request.IsHeader(name, fiber.HeaderVary) && !request.IsHeader(name, fiber.HeaderSetCookie) {
			values[string(name)] = append(values[string(name)], string(value))
		}
	}
	maps.DeleteFunc(values, func(_ string, all []string) bool { return len(all) == 1 })

	from.Del(fiber.HeaderVary)
	for name := range values {
		from.Del(name)
	}
	for name, all := range values {
		for _, value := range all {
			from.Add(name, value)
		}
	}
}
