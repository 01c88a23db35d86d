package middleware

import (
	"strconv"

	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/telemetry"
)

// quotaHeaders collects the two lists of the IETF's draft-ietf-httpapi-ratelimit-headers. There, q is the quota, w the
// window in seconds, r what remains, and t the seconds until the reset.
type quotaHeaders struct{ policies, states []byte }

// with returns the lists with a further member, like "day";r=5;t=60, if the quota exists.
func (h quotaHeaders) with(q *quota) quotaHeaders {
	if !q.exists() {
		return h
	}

	policies := appendParameter(appendMember(h.policies, q.header), 'q', q.allowed)
	states := appendParameter(appendMember(h.states, q.header), 'r', q.remaining())
	return quotaHeaders{appendParameter(policies, 'w', q.length), appendParameter(states, 't', q.wait)}
}

func appendMember(list []byte, name string) []byte {
	if len(list) > 0 {
		list = append(list, ", "...)
	}
	return append(append(append(list, '"'), name...), '"')
}

func appendParameter(list []byte, name byte, value int64) []byte {
	return strconv.AppendInt(append(list, ';', name, '='), value, 10)
}

// resetOf returns the X-RateLimit-Reset for a quota. The lock protocol says that it's a Unix time, whatever the policy does.
func (k *quotaCheck) resetOf(q *quota) int64 {
	current := k.admission.Policy
	if k.record.Operation == telemetry.Forward && current != nil && current().ResetsInSeconds() {
		return q.wait
	}
	return q.reset
}

// setQuotaHeaders lists the quotas in RateLimit and RateLimit-Policy. The usual X-Ratelimit headers have space
// for only one, and get shown and its reset. It replaces the headers of an earlier decision about the same request.
func setQuotaHeaders(h *fasthttp.ResponseHeader, shown *quota, reset int64, first *quota, windows, allowances []quota) {
	set := func(name string, value []byte) { h.SetCanonical(utils.UnsafeBytes(name), value) } // copies both

	// These buffers stay on the stack.
	number := make([]byte, 0, 20)
	lists := quotaHeaders{make([]byte, 0, 192), make([]byte, 0, 192)}

	set("X-Ratelimit-Limit", strconv.AppendInt(number, shown.allowed, 10))
	set("X-Ratelimit-Remaining", strconv.AppendInt(number, shown.remaining(), 10))
	set("X-Ratelimit-Reset", strconv.AppendInt(number, reset, 10))

	lists = lists.with(first)
	for i := range windows {
		lists = lists.with(&windows[i])
	}
	for i := range allowances {
		lists = lists.with(&allowances[i])
	}
	set("Ratelimit-Policy", lists.policies)
	set("Ratelimit", lists.states)
}
