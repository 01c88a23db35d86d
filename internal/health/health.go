// Package health describes what is wrong with a gateway at the moment. Each gateway has one list of such problems,
// which /readyz, /gateways, the console and gateway status all show. A problem leaves the list when its cause ends.
//
// A [Problem] has a [Kind] and a subject. Those two decide which problems are the same, and which follow from others.
// Texts are only for people. kinds.go lists the kinds.
package health

import (
	"cmp"
	"strings"
)

// separator stands between the title and the details, so a title must not contain it.
const separator = ": "

// Problem is one thing that is wrong. The methods of a [Kind] make one. It's an element of problems in /gateways.
type Problem struct {
	Code    string `json:"code"`              // the problem's code
	Subject string `json:"subject,omitempty"` // what the problem is about, like the path of a route
	Title   string `json:"title"`             // what is wrong
	Details string `json:"details,omitempty"` // the cause
	Link    string `json:"link,omitempty"`    // path of the console's page with the details, if it isn't the usual one for the code

	Advice      string `json:"advice,omitempty"`       // what to do, if it isn't the usual advice for the code
	FollowsFrom string `json:"follows_from,omitempty"` // code of a problem that may have caused this one, besides the usual causes
}

// Kind returns the problem's kind. That's [Other] if a later release has reported a code that this one doesn't know.
func (p Problem) Kind() *Kind {
	for _, kind := range kinds {
		if kind.Code == p.Code {
			return kind
		}
	}
	return Other
}

// IsSame reports whether two problems have one kind and subject, whatever their texts say.
func (p Problem) IsSame(other Problem) bool {
	return p.Code == other.Code && p.Subject == other.Subject
}

// MayFollowFrom reports whether another problem of the same gateway can be the cause of this one.
func (p Problem) MayFollowFrom(cause Problem) bool {
	for _, kind := range p.Kind().FollowsFrom {
		if kind.Code == cause.Code {
			return true
		}
	}
	return p.FollowsFrom != "" && p.FollowsFrom == cause.Code
}

// WhatToDo returns the problem's own advice, or its kind's.
func (p Problem) WhatToDo() string { return cmp.Or(p.Advice, p.Kind().Advice) }

// String returns the title, the details and the advice as one text.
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

// Sentences joins the texts that aren't empty, and puts a period between those that lack one.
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
