package health

// Severity indicates how urgent a Notice is. The values match those in the alert rules.
type Severity string

// Severity levels.
const (
	Critical Severity = "critical" // needs immediate attention; makes "gateway status" fail
	Warning  Severity = "warning"
	Info     Severity = "info" // routine, like a customer reaching its quota
)

// Notice tells an operator about one problem across all affected gateways. /notices returns a list of them.
//
// The field comments are published in docs/reference/problems.md.
type Notice struct {
	Severity Severity `json:"severity"`          // one of critical, warning or info
	Kind     string   `json:"kind"`              // one word that groups notices in the console, like Job
	Code     string   `json:"code,omitempty"`    // the problem's code
	Subject  string   `json:"subject,omitempty"` // what the notice is about
	Title    string   `json:"title"`             // what is wrong
	Text     string   `json:"text,omitempty"`    // the cause, also, meanwhile and advice fields joined into one line
	Link     string   `json:"link,omitempty"`    // path of the console page with details

	Cause     string `json:"cause,omitempty"`     // the error or the figures behind the problem
	Meanwhile string `json:"meanwhile,omitempty"` // what still works
	Advice    string `json:"advice,omitempty"`    // what to do

	Replaces []Problem `json:"replaces,omitempty"` // problems that this one may have caused, which get no notice of their own
	Also     string    `json:"also,omitempty"`     // a human-readable summary of the replaces field
}
