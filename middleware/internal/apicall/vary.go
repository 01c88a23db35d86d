package apicall

import (
	"bytes"
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// VaryByCredential adds the headers that can carry the request's credential to the response's Vary header, so that a
// shared cache doesn't serve one caller's response to another. keyHeader is the route's key_header, if it has one.
func VaryByCredential(r *request.Record, to *fasthttp.ResponseHeader, sent *fasthttp.RequestHeader, keyHeader string) {
	// RFC 9111 forbids sharing the response to a request with Authorization unless it's public, but nginx shares it.
	isAuthorized := r.ProjectID != "" && len(sent.Peek(fiber.HeaderAuthorization)) > 0
	if isAuthorized && !slices.ContainsFunc(to.PeekAll(fiber.HeaderCacheControl), allowsSharing) {
		AddVary(to, fiber.HeaderAuthorization)
	}

	if keyHeader != "" {
		AddVary(to, keyHeader)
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
		to.Set(fiber.HeaderVary, name)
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

	if len(lists) > 1 { // Del reorders the other headers, so call it only when needed
		to.Del(fiber.HeaderVary)
	}
	to.SetBytesV(fiber.HeaderVary, vary)
}
