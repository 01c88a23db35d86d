package routekey

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

var (
	// plainName matches path segments that all servers interpret the same way.
	plainName = regexp.MustCompile(`^[\w.~:@$+=,!-]*[\w~:@$+=,!-]$`)

	wildcard = regexp.MustCompile(`^\{[\w-]+\}$`)

	// otherWildcard matches other frameworks' parameter syntax: :id, <id>, <int:id>, [id], {id:int}, {} and *.
	otherWildcard = regexp.MustCompile(`^(?::(\w+)(?:\(.*\)|\?)?|<(?:\w+:)?(\w+)>|\[(\w+)\]|\{ *(\w*) *(?:[:?].*)?\}|\*)$`)

	// otherRest matches other frameworks' catch-all syntax: **, *rest, {rest...}, {*rest}, {rest+}, <path:rest> and .*.
	otherRest = regexp.MustCompile(`^(\*\*|\*\w+|\{\w+(\.\.\.|\+|:path)\}|\{\*+\w+\}|<path:\w+>|\.\*|\(\.\*\))$`)

	// partialWildcard matches a parameter that is only part of a segment, as in {id}.json, v{n}, :id.json, <id>.json and *.json.
	partialWildcard = regexp.MustCompile(`(?:^|[^${])\{([\w-]+)\}|^:(\w+)\.|<(?:\w+:)?(\w+)>|^\*\.`)

	methodWord = regexp.MustCompile(`[A-Z]+|\*`)
)

// Parse parses a route key. It also returns the route's name, which is the input with any trailing slash removed.
// Errors suggest the correct syntax where possible.
func Parse(text string) (key Key, name string, err error) {
	before, path, hasSlash := strings.Cut(text, "/")
	if !hasSlash {
		return Key{}, text, errNoPath
	}

	path = strings.TrimSuffix("/"+path, "/")
	name = before + cmp.Or(path, "/")
	segments := normalizeWildcards(strings.Split(path, "/")[1:])
	path = "/" + strings.Join(segments, "/")

	if key.Method, err = parseMethod(before, path); err != nil {
		return Key{}, name, err
	}

	if whole := widenWildcards(segments); !slices.Equal(whole, segments) {
		return Key{}, name, fmt.Errorf("a wildcard must be a whole segment; "+
			"write %.100s, which matches any text in that segment, including every suffix",
			strings.TrimSpace(key.Method+" /"+strings.Join(whole, "/")))
	}

	coversBelow := strings.HasSuffix(path, "/*")
	if coversBelow {
		segments = segments[:len(segments)-1]
	}
	if key.Segments, err = parseSegments(segments); err != nil {
		return Key{}, name, err
	}
	key.IsExact = key.IsPattern() && !coversBelow

	switch corrected := strings.TrimSpace(key.Method + " " + path); {
	case coversBelow && !key.IsPattern():
		return Key{}, name, fmt.Errorf("a plain route already covers everything below it, so it needs no wildcard; write %.100s", key.Path())
	case path != WithoutMethod(name):
		return Key{}, name, fmt.Errorf("a wildcard must be a name in braces, or a trailing /* to match all subpaths; write %.100s", corrected)
	case corrected != name:
		return Key{}, name, fmt.Errorf("the method must be in upper case and followed by one space; write %.100s", corrected)
	}
	return key, name, nil
}

// Of returns the key of the named route. The default route has no name and gets the zero Key.
func Of(name string) Key {
	key, _, _ := Parse(name)
	return key
}

var errNoPath = errors.New("a route's path must begin with /, as in /orders or GET /*; if this is a field, indent it below its route")

// parseMethod extracts the method from the text before a path, ignoring case and punctuation.
func parseMethod(text, path string) (string, error) {
	if text == "" {
		return "", nil
	}

	words := methodWord.FindAllString(strings.ToUpper(text), -1)
	known := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return !slices.Contains(Methods, word) })
	switch {
	case len(known) > 1:
		return "", fmt.Errorf("a route can have only one method; write a route for each, as in %s %.100s and %s %.100[2]s", known[0], path, known[1])
	case slices.Contains(words, http.MethodHead):
		return "", fmt.Errorf("GET covers HEAD; to match both, write GET %.100s", path)
	case slices.Contains(words, http.MethodOptions): // don't suggest a plain route, which would open the path to all methods
		return "", errors.New("the method must be GET, POST, PUT, PATCH or DELETE; CORS preflights need no route (see docs/cors.md)")
	case len(words) == 1 && len(known) == 1:
		return known[0], nil
	case len(words) > 0 && strings.HasSuffix(text, " "):
		if isPrefix := !strings.Contains(path, "{"); isPrefix {
			path = cmp.Or(strings.TrimSuffix(path, "/*"), "/")
		}
		return "", fmt.Errorf("the method must be GET, POST, PUT, PATCH or DELETE; "+
			"to match every method, including these, write %.100s without a method", path)
	}
	return "", errNoPath
}

// normalizeWildcards rewrites other frameworks' wildcards in the gateway's syntax.
func normalizeWildcards(segments []string) []string {
	for i, segment := range segments {
		isLast := i == len(segments)-1
		if isLast && (segment == "*" || otherRest.MatchString(segment)) {
			segments[i] = "*"
		} else if names := otherWildcard.FindStringSubmatch(segment); names != nil {
			segments[i] = wildcardFor(names)
		}
	}
	return segments
}

// widenWildcards returns a copy of segments with partial wildcards, such as {id}.json, widened to the whole segment.
func widenWildcards(segments []string) []string {
	whole := slices.Clone(segments)
	for i, segment := range segments {
		if names := partialWildcard.FindStringSubmatch(segment); names != nil {
			whole[i] = wildcardFor(names)
		}
	}
	return whole
}

// wildcardFor returns the {name} wildcard for a regexp match. At most one capture group holds the parameter's name.
func wildcardFor(match []string) string { return "{" + cmp.Or(cmp.Or(match[1:]...), "id") + "}" }

// parseSegments checks the segments of a path, and replaces each {name} with Wildcard.
func parseSegments(segments []string) ([]string, error) {
	for i, segment := range segments {
		switch {
		case wildcard.MatchString(segment):
			segments[i] = Wildcard
		case strings.Contains(segment, "${"), strings.Contains(segment, "{{"):
			return nil, errors.New("has a variable that was not expanded; write out its value")
		case strings.ContainsAny(segment, "*{<") || strings.HasPrefix(segment, ":"):
			return nil, errors.New("a wildcard must be a whole segment, as in /videos/{id}/render; " +
				"a prefix such as /admin covers everything below it")
		case !plainName.MatchString(segment):
			return nil, errors.New("a route may contain only A-Z a-z 0-9 and -._~:@$+=,! and no segment may be empty or end with a dot")
		}
	}
	return segments, nil
}
