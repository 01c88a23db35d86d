package routekey

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var placeholder = regexp.MustCompile(`\{[\w-]+\}`)

// Placeholders returns the placeholders in a template like job:{id}, including their braces.
func Placeholders(template string) []string { return placeholder.FindAllString(template, -1) }

// Fill replaces each placeholder in template with the result of value. It passes value the index of the path segment
// that holds the same wildcard in route, or -1 if there is none.
func Fill(template, route string, value func(segment int) string) string {
	if !strings.Contains(template, "{") {
		return template
	}
	return placeholder.ReplaceAllStringFunc(template, func(name string) string {
		return value(slices.Index(Split(WithoutMethod(route)), name))
	})
}

// FillFromPath is like Fill, but takes the values from a path that matches the route, and percent-decodes them once.
// A missing or malformed segment becomes "%", which no lock name contains.
func FillFromPath(template, route, path string) string {
	return Fill(template, route, func(segment int) string {
		if segments := Split(path); segment >= 0 && segment < len(segments) {
			if value, err := url.PathUnescape(segments[segment]); err == nil {
				return value
			}
		}
		return "%"
	})
}
