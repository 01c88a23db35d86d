package headerrules

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
)

// If several sources set the same response header, the gateway and its hooks win, then the policy's fixed headers, then
// the API. To achieve this, the proxy drops any API header for which IsFixed is true. AddFixed then adds each fixed
// header that the gateway or a hook hasn't set.

// AddFixed adds each fixed header that the response doesn't have yet.
func AddFixed(to *fasthttp.ResponseHeader, p *policy.Policy) {
	for name, value := range p.ResponseHeaders {
		if value != "" && len(to.PeekAll(name)) == 0 {
			to.Set(name, value)
		}
	}
}

// IsFixed reports whether the policy sets or removes a header.
func IsFixed(p *policy.Policy, name []byte) bool {
	for fixed := range p.ResponseHeaders {
		if len(name) == len(fixed) && bytes.EqualFold(name, []byte(fixed)) {
			return true
		}
	}
	return false
}

// DescribeFixed returns a readable list of the fixed headers' names, or "" if the policy has no fixed headers.
func DescribeFixed(p *policy.Policy) string {
	var names []string
	for name, value := range p.ResponseHeaders {
		if value == "" {
			name += " (removed)"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}
