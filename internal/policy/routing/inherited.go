package routing

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// Inherited returns every field that r takes from another route, including its limits for projects without a plan. Each
// field's Source is the name of the route that set it.
func (r *Route) Inherited() []policy.Explanation {
	auth := r.Auth
	if r.Requirement != nil {
		auth = r.Admits()
	}

	fields := []policy.Explanation{
		{Field: "auth", Value: auth, Source: r.AuthFrom},
		{Field: "preflight", Value: r.Preflight, Source: r.PreflightFrom},
	}
	fields = slices.Concat(fields, r.Forwarding(), r.Pricing(), r.Inheritable(), r.InheritedLimits(""))
	return slices.DeleteFunc(fields, func(field policy.Explanation) bool { return field.Source == "" || field.Source == r.Prefix })
}

// Forwarding returns the fields that say where to find a request's key and where to forward it, if r or its ancestors
// set them.
func (r *Route) Forwarding() (fields []policy.Explanation) {
	add := func(field, value string) {
		if source := r.SourceOf(field); source != "" {
			fields = append(fields, policy.Explanation{Field: field, Value: value, Source: source})
		}
	}

	add("key_scheme", cmp.Or(r.KeyScheme, "Bearer"))
	add("key_header", cmp.Or(r.KeyHeader, "none"))
	add("key_query", cmp.Or(r.KeyQuery, "none"))
	add("key_only", strconv.FormatBool(r.KeyOnly))
	add("upstream", strings.Join(r.Upstream, ","))
	add("strip_prefix", strconv.FormatBool(r.StripPrefix))
	add("send_secret", strconv.FormatBool(r.SendSecret))
	return fields
}

// Pricing returns the fields that say what a request costs and which limit groups it counts toward, if r or its
// ancestors set them.
func (r *Route) Pricing() (fields []policy.Explanation) {
	add := func(isSet bool, field, value, source string) {
		if isSet {
			fields = append(fields, policy.Explanation{Field: field, Value: value, Source: source})
		}
	}

	add(r.HasCost, "cost", strconv.FormatInt(r.Cost, 10), r.CostFrom)
	add(r.HasCost && r.CostHeader != "", "cost_header", r.CostHeader, r.CostFrom)
	add(r.HasCost && r.CostField != "", "cost_field", r.CostField, r.CostFrom)
	add(r.GroupsFrom != "", "limit_groups", cmp.Or(strings.Join(r.LimitGroups, ", "), "none"), r.GroupsFrom)
	return fields
}

// InheritedLimits returns the limits whose counters r shares with a route above it, for projects on the given plan.
func (r *Route) InheritedLimits(plan string) (fields []policy.Explanation) {
	for _, limit := range r.ExplainLimits(plan) {
		isInherited := limit.Scope != r.Prefix && !limitdef.IsGroup(limit.Scope)
		if isInherited && limitdef.Amount(limit.Field, limit.Value) != limitdef.Unlimited {
			fields = append(fields, policy.Explanation{Field: limit.Field, Value: limit.Value, Source: limit.Scope})
		}
	}
	return fields
}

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
