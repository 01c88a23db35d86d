// Package routekey parses the policy's route keys, such as /orders or POST /videos/{id}/render, and matches requests
// against them. It takes paths literally. The routing package handles the other ways in which an upstream might
// interpret a path.
package routekey

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

// Methods are the methods that a key can begin with.
var Methods = []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// Wildcard represents any {name} segment. The name is dropped because it doesn't affect matching.
const Wildcard = "{}"

// Key describes the requests that a route matches. The zero Key matches everything, like the route "/".
type Key struct {
	Method   string   // one of Methods; empty for all methods
	Segments []string // each is a literal or Wildcard
	IsExact  bool     // true if subpaths don't match; only patterns can be exact
}

// IsPattern reports whether the key has a method or a wildcard. A route with neither is called a plain route.
func (k *Key) IsPattern() bool { return k.Method != "" || slices.Contains(k.Segments, Wildcard) }

// Path returns the key's path, with "{}" for each wildcard. The result also works as a sample request path, because a
// "{}" segment matches only wildcards and never another route's literal segment.
func (k *Key) Path() string { return "/" + strings.Join(k.Segments, "/") }

// Identity returns a string that is the same for duplicate keys.
func (k *Key) Identity() string {
	identity := k.Method + strings.ToLower(k.Path())
	if k.IsExact {
		identity += " only"
	}
	return identity
}

// MatchesMethod reports whether the key applies to method. An empty method represents any method not in Methods.
func (k *Key) MatchesMethod(method string) bool { return k.Method == "" || k.Method == method }

// Matches reports whether the key matches path, case-sensitively.
func (k *Key) Matches(path string) bool {
	rest, hasMore := strings.CutPrefix(path, "/")
	for _, want := range k.Segments {
		var segment string
		segment, rest, hasMore = strings.Cut(rest, "/")
		if segment == "" || (want != Wildcard && segment != want) {
			return false
		}
	}
	return !k.IsExact || !hasMore || rest == ""
}

// Contains reports whether the other key is nested in k, meaning that all its paths are at or below k's path.
func (k *Key) Contains(other *Key) bool {
	if len(k.Segments) > len(other.Segments) {
		return false
	}
	for i, segment := range k.Segments {
		if segment != Wildcard && segment != other.Segments[i] {
			return false
		}
	}
	return true
}

// Beats reports whether k takes precedence over other when a request matches both.
func (k *Key) Beats(other *Key) bool {
	byPath := slices.CompareFunc(k.Segments, other.Segments, func(a, b string) int { return compareBools(a != Wildcard, b != Wildcard) })
	return cmp.Or(byPath, compareBools(k.Method != "", other.Method != ""), compareBools(k.IsExact, other.IsExact)) > 0
}

// compareBools compares a and b, ordering false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Overlap returns the shortest path that matches both keys, ignoring methods and case.
func Overlap(a, b Key) (segments []string, found bool) {
	if len(a.Segments) > len(b.Segments) {
		a, b = b, a
	}
	if a.IsExact && len(a.Segments) < len(b.Segments) {
		return nil, false
	}

	for i, segment := range a.Segments {
		if segment != Wildcard && b.Segments[i] != Wildcard && !strings.EqualFold(segment, b.Segments[i]) {
			return nil, false
		}
	}

	segments = slices.Clone(b.Segments)
	for i, segment := range a.Segments {
		if segments[i] == Wildcard {
			segments[i] = segment
		}
	}
	return segments, true
}

// Split returns the segments of a path.
func Split(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return r == '/' })
}

// WithoutMethod strips the leading method, if any, from a route name.
func WithoutMethod(name string) string { return name[max(0, strings.IndexByte(name, '/')):] }
