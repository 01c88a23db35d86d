// Package health describes what is wrong with a gateway at the moment. Each gateway has one list of such problems,
// which /readyz, /gateways and the console all show. A problem leaves the list when its cause ends.
package health

import "strings"

// separator stands between the title and the details, so a title must not contain it.
const separator = ": "

// Problem is one thing that is wrong.
type Problem struct {
	Title   string // a whole phrase; /readyz shows it without a password, so it has no addresses or paths
	Details string // the cause, and what to do; may be empty
	Link    string // path of the console's page with the affected requests; may be empty
}

// Of returns the problem that an error causes, or none for nil. The error's text may start with the title.
func Of(title string, err error) []Problem {
	if err == nil {
		return nil
	}
	return []Problem{{Title: title, Details: strings.TrimPrefix(err.Error(), title+separator)}}
}

// String returns the title and the details as one text.
func (p Problem) String() string {
	if p.Details == "" {
		return p.Title
	}
	return p.Title + separator + p.Details
}

// Parse is the reverse of String, so its result has no Link.
func Parse(text string) Problem {
	title, details, _ := strings.Cut(text, separator)
	return Problem{Title: title, Details: details}
}
