// Package health describes a gateway's current problems. Each gateway has a single problem list, shown by /readyz,
// /gateways, the console and "gateway status". A problem is removed from the list once its cause is resolved.
//
// A [Problem] has a [Kind] and a subject, which together determine whether two problems are the same and whether one
// can cause another. Message text is for display only. See kinds.go for the list of kinds.
package health

import (
	"cmp"
	"strings"
)

// separator joins a problem's title and details.
const separator = ": "

// Problem describes one thing that is wrong. Use the methods of [Kind] to create one. /gateways lists these in its
// "problems" field.
type Problem struct {
	Code    string `json:"code"`              // the problem's code
	Subject string `json:"subject,omitempty"` // what the problem is about, like the path of a route
	Title   string `json:"title"`             // what is wrong
	Details string `json:"details,omitempty"` // the cause
	Link    string `json:"link,omitempty"`    // path of the console page with details, if it differs from the default for this code

	Advice      string `json:"advice,omitempty"`       // what to do, if it differs from the default advice for this code
	FollowsFrom string `json:"follows_from,omitempty"` // code of a problem that may have caused this one, besides the usual causes
}

// Kind returns the problem's kind, or [Other] for an unknown code reported by a later release.
func (p Problem) Kind() *Kind {
	for _, kind := range kinds {
		if kind.Code == p.Code {
			return kind
		}
	}
	return Other
}

// IsSame reports whether two problems have the same kind and subject, regardless of their text.
func (p Problem) IsSame(other Problem) bool {
	return p.Code == other.Code && p.Subject == other.Subject
}

// MayFollowFrom reports whether p could have been caused by the given problem on the same gateway.
func (p Problem) MayFollowFrom(cause Problem) bool {
	for _, kind := range p.Kind().FollowsFrom {
		if kind.Code == cause.Code {
			return true
		}
	}
	return p.FollowsFrom != "" && p.FollowsFrom == cause.Code
}

// WhatToDo returns the problem's advice, falling back to the default for its kind.
func (p Problem) WhatToDo() string { return cmp.Or(p.Advice, p.Kind().Advice) }

// String returns the title, details and advice as a single string.
func (p Problem) String() string { return Sentences(p.summary(), p.WhatToDo()) }

func (p Problem) summary() string {
	if p.Details == "" {
		return p.Title
	}
	return p.Title + separator + p.Details
}

// Error is a problem that makes a health check fail.
type Error struct{ Problem Problem }

func (e Error) Error() string { return e.Problem.summary() }

// Sentences joins the non-empty strings, adding a period between them where needed.
func Sentences(texts ...string) (joined string) {
	for _, text := range texts {
		switch {
		case joined == "" || text == "":
			joined += text
		case strings.HasSuffix(joined, "."), strings.HasSuffix(joined, `."`):
			joined += " " + text
		default:
			joined += ". " + text
		}
	}
	return joined
}
