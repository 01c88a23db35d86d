package request

import (
	"net/url"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// writeUnmatched logs a request below /locks that matched no endpoint. These requests don't count against any quota, so
// even a client with a valid API key could flood the log with them. Their events are therefore capped like those of
// unauthenticated clients.
func (a *Audit) writeUnmatched(c *fasthttp.RequestCtx, r *Record) {
	destination := a.log.ChooseDestination(auditlog.Flood{Status: r.Status}, auditlog.Caller{Address: a.Client(c)}, auditlog.Nowhere)
	if destination == auditlog.Nowhere {
		return
	}

	if r.admitter != nil {
		r.admitter.IdentifyRefusedKey(c, r)
	}
	e := a.event(c, r)
	e.Method = r.Method
	e.Path = unmatchedPath(&c.Request.Header)
	a.log.AddTo(destination, e)
}

// unmatchedPath is like PathOf, but also masks UUIDs, because people guess paths like /locks/job/lease/LOCK_TOKEN.
func unmatchedPath(h *fasthttp.RequestHeader) string {
	target := string(h.RequestURI())

	// Adopted API keys have no fixed format, so no pattern can find them. Mask the exact credential that the request sent.
	key := string(CutBearer(h.PeekAll(fiber.HeaderAuthorization)))
	if min(len(key), len(target)) > auth.MaxLength { // the search could take quadratic time
		return ""
	}
	if len(key) >= minMaskedCredential {
		for _, spelling := range []string{key, url.PathEscape(key), url.QueryEscape(key)} {
			target = strings.ReplaceAll(target, spelling, mask.Placeholder)
		}
	}

	// Mask before PathOf truncates, since a partial UUID wouldn't be recognized.
	return PathOf([]byte(mask.TokensAndUUIDs(target)))
}
