package health

// Severity says how urgent a Notice is. The words are those of the alert rules.
type Severity string

// The severities.
const (
	Critical Severity = "critical" // it needs an operator now, so gateway status fails
	Warning  Severity = "warning"
	Info     Severity = "info" // normal business, like a customer at its quota
)

// Notice tells an operator about one problem, at all gateways that have it. It's an element of /notices.
// The notices of 0.7.0 have only Text in place of its parts. The fields' comments are in docs/reference/problems.md.
type Notice struct {
	Severity Severity `json:"severity"`          // one of critical, warning and info
	Kind     string   `json:"kind"`              // one word that groups notices in the console, like Job
	Code     string   `json:"code,omitempty"`    // the problem's code
	Subject  string   `json:"subject,omitempty"` // what the notice is about
	Title    string   `json:"title"`             // what is wrong
	Text     string   `json:"text,omitempty"`    // the fields cause, also, meanwhile and advice in one line
	Link     string   `json:"link,omitempty"`    // path of the console's page with the details

	Cause     string `json:"cause,omitempty"`     // the error or the figures behind the problem
	Meanwhile string `json:"meanwhile,omitempty"` // what still works
	Advice    string `json:"advice,omitempty"`    // what to do

	Replaces []Problem `json:"replaces,omitempty"` // the problems that may follow from this one, and so have no notice of their own
	Also     string    `json:"also,omitempty"`     // the problems in replaces, as a text for people
}
