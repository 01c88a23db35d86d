package routing

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// Inheritable returns the fields of type [policy.Inherited] that r or its ancestors set. Each field's Source is the name
// of the route that set it.
func (r *Route) Inheritable() (fields []policy.Explanation) {
	fields = explain(fields, limitdef.IPPerMinute, r.IPRequestsPerMinute, func(n int64) string { return strconv.FormatInt(n, 10) })
	fields = explain(fields, limitdef.MaxBody, r.MaxBody, humanize.ExactSize)
	fields = explain(fields, "timeout", r.Timeout, humanize.Duration)
	fields = explain(fields, "cors", r.CORS, (*policy.CORS).String)
	fields = explain(fields, "lock", r.Lock, func(name string) string { return name })

	buffers := policy.Inherited[string]{Value: strconv.FormatBool(r.BufferBody.Value), From: r.BufferBody.From}
	fields = explain(fields, "buffer_body", buffers, func(flag string) string { return flag })

	ips := policy.Inherited[string]{Value: cmp.Or(r.AllowedIPs.Value.String(), "any"), From: r.AllowedIPs.From}
	fields = explain(fields, "allowed_ips", ips, func(entries string) string { return entries })

	filters := policy.Inherited[string]{Value: strings.Join(r.Filters.Value, ", "), From: r.Filters.From}
	return explain(fields, "filters", filters, func(names string) string { return names })
}

func explain[T comparable](fields []policy.Explanation, name string, field policy.Inherited[T], format func(T) string) []policy.Explanation {
	if field.From == "" {
		return fields
	}

	var none T
	value := "none"
	if field.Value != none {
		value = format(field.Value)
	}
	return append(fields, policy.Explanation{Field: name, Value: value, Source: field.From})
}
