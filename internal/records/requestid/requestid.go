// Package requestid says when two texts are the same id of a request. Recording, the history's index and every search
// have to agree on that.
package requestid

import (
	"context"
	"regexp"
	"strings"

	"github.com/google/uuid"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/project-locks/gateway/internal/text/ellipsis"
)

// Header is where clients, load balancers and APIs usually put their own ids.
const Header = "X-Request-Id"

const (
	maxSize         = 128 // bytes of an id that are recorded
	traceparentSize = 55  // bytes of the shortest traceparent
)

// Cut returns as much of an id as is recorded.
func Cut(id string) string { return ellipsis.Cut(id, maxSize) }

// Canonical returns an id in lower case, and a UUID with its dashes. The history's index has hashes of the result, so
// that must never change.
func Canonical(id string) string {
	const withDashes = 36
	if len(id) != withDashes && uuid.Validate(id) == nil {
		return uuid.MustParse(id).String()
	}
	return strings.ToLower(id)
}

// labeled finds the id in a pasted header line, or in the JSON of an error.
var labeled = regexp.MustCompile(`(?i)(?:request[-_]id|traceparent)"?:\s*"?([^\s"]+)`)

// Forms returns the canonical ids that an event may have for an id that someone quotes, with or without its label.
func Forms(quoted string) []string {
	forms := formsOfBare(quoted)
	if !strings.Contains(quoted, ":") { // a search calls this for each event
		return forms
	}

	if match := labeled.FindStringSubmatch(quoted); match != nil {
		forms = append(forms, formsOfBare(match[1])...)
	}
	return forms
}

func formsOfBare(quoted string) []string {
	whole := Canonical(quoted)
	forms := []string{whole}
	if len(quoted) > maxSize {
		forms = append(forms, Canonical(Cut(quoted)))
	}
	if traceID := TraceID(whole); traceID != "" {
		forms = append(forms, Canonical(traceID))
	}
	return forms
}

// Matches reports whether a quoted id is one of the recorded ones.
func Matches(quoted string, recorded ...string) bool {
	for _, form := range Forms(quoted) {
		for _, id := range recorded {
			if id != "" && Canonical(id) == form {
				return true
			}
		}
	}
	return false
}

// TraceID returns the trace id in the value of a traceparent header, or "" if that isn't valid.
func TraceID(traceparent string) string {
	if len(traceparent) < traceparentSize {
		return ""
	}

	ctx := propagation.TraceContext{}.Extract(context.Background(), propagation.MapCarrier{"traceparent": traceparent})
	if span := trace.SpanContextFromContext(ctx); span.IsValid() {
		return span.TraceID().String()
	}
	return ""
}
