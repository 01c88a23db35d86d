// Package health describes what is wrong with a gateway at the moment. Each gateway has one list of such problems,
// which /readyz, /gateways and the console all show. A problem leaves the list when its cause ends.
package health

import "strings"

// StoreUnavailable is the title of the problem of a gateway that can't use its store.
const StoreUnavailable = "the store is unavailable, so lock requests get 503"

// RegistryLacksChanges is the title of the problem of a gateway whose registry has lost changes, or is the wrong one.
const RegistryLacksChanges = "the registry lacks confirmed changes, so revoked keys may work"

// The titles of the problems that package traffic finds.
const (
	RouteFailing     = "most requests of a route fail"
	CustomersRefused = "most customers are refused"
)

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
