package headerrules

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs/policy"
)

// Headers set by the gateway or a hook take precedence over fixed headers, which take precedence over the API's. The
// proxy therefore drops any API header for which IsFixed is true, and AddFixed fills in those that are still missing.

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
