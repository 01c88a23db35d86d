package health

// Severity says how urgent a Notice is. The words are those of the alert rules.
type Severity string

// The severities.
const (
	Critical Severity = "critical" // it needs an operator now, so gateway status fails
	Warning  Severity = "warning"
	Info     Severity = "info" // normal business, like a customer at its quota
)

// Notice is an entry of the console's overview. It's an element of /notices.
type Notice struct {
	Severity Severity `json:"severity"`
	Kind     string   `json:"kind"`
	Title    string   `json:"title"`
	Text     string   `json:"text,omitempty"`
	Link     string   `json:"link,omitempty"` // path of the console's page with the details
}
