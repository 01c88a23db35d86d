package status

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/project-locks/gateway/internal/health"
)

// maxNamedParts is the maximum number of hidden problems that a notice lists by name.
const maxNamedParts = 5

// notice turns the finding into a notice with three parts: the cause, what still works, and what to do.
func (f finding) notice(reporting int) health.Notice {
	kind := f.Kind()
	n := health.Notice{
		Severity: f.severity(), Kind: kind.Topic, Code: f.Code, Subject: f.Subject,
		Title: health.OneLine(f.title()), Link: cmp.Or(f.Link, kind.Link),
		Cause: health.OneLine(f.Details), Meanwhile: kind.Meanwhile, Advice: f.WhatToDo(),
		Replaces: f.replaced, Also: f.alsoFailing(),
	}

	if startsWithName := strings.HasPrefix(kind.Title, "%s"); !startsWithName {
		n.Title = capitalized(n.Title)
	}

	if n.Cause == "" { // there is no cause to show, so list the gateways in the title
		n.Title += f.where(reporting)
	} else {
		n.Cause += f.where(reporting)
	}

	if f.countsLocally {
		n.Meanwhile = health.Sentences(n.Meanwhile, limitsAreLocal)
	}
	if kind.Help != "" {
		n.Advice = health.Sentences(n.Advice, "See "+kind.Help)
	}
	n.Text = health.Sentences(n.Cause, n.Also, n.Meanwhile, n.Advice)
	return n
}

// title returns the notice's title, which may be more specific than the problem's title.
func (f finding) title() string {
	if pattern := f.Kind().NoticeTitle; pattern != "" && f.Subject != "" {
		return strings.Replace(pattern, "%s", f.Subject, 1)
	}
	return f.Title
}

// where lists the affected gateways. It returns "" if all gateways are affected.
func (f finding) where(reporting int) string {
	if len(f.gateways) == 0 || len(f.gateways) >= reporting {
		return ""
	}
	return " (at " + strings.Join(f.gateways, ", ") + ")"
}

// alsoFailing returns a sentence listing the problems that f hides, or "" if there are none to list.
func (f finding) alsoFailing() string {
	var parts []string
	for _, p := range f.replaced {
		if part := p.Kind().ShortName; part != "" {
			parts = appendNew(parts, strings.Replace(part, "%s", p.Subject, 1))
		}
	}
	if len(parts) == 0 {
		return ""
	}

	if more := len(parts) - maxNamedParts; more > 0 {
		parts = append(parts[:maxNamedParts], fmt.Sprintf("and %d more", more))
	}
	return "Also failing: " + strings.Join(parts, ", ")
}

func capitalized(phrase string) string {
	_, size := utf8.DecodeRuneInString(phrase)
	return strings.ToUpper(phrase[:size]) + phrase[size:]
}
