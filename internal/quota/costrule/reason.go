package costrule

// Reason says why a request was billed an estimate, although its API should have named the cost. It's a metric's label.
type Reason string

// The reasons for an estimate.
const (
	NoNumber         Reason = "no_number"          // the body was complete, and had none of the names in the cost_field
	InvalidNumber    Reason = "invalid_number"     // a number was too large, or the cost_header had something else
	LoweredNumber    Reason = "lowered_number"     // a later event of a stream had a lower number than the one that was billed
	BrokenOff        Reason = "broken_off"         // the API has closed the connection too early
	Timeout          Reason = "timeout"            // the client had left, and the body has outlasted the route's timeout
	TooManyAbandoned Reason = "too_many_abandoned" // the client has left while the share of abandoned requests was full
	Revocation       Reason = "revocation"         // the request would no longer be admitted
	Shutdown         Reason = "shutdown"           // the gateway has stopped
)

// Advice says what has happened, and what the operator can change. It returns "" for the operator's own actions, which
// cause no warning.
func (r Reason) Advice() string {
	switch r {
	case NoNumber:
		return "a response had no whole number in its cost field; check the route's cost_field, and have the API send its usage " +
			"in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage"
	case InvalidNumber:
		return "a number in a cost field or a cost header was ignored; the API has to send a whole number from 0 to 1000000000"
	case LoweredNumber:
		return "a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, " +
			"or sell another endpoint"
	case BrokenOff:
		return "the API aborted a response; check the API's log, and its own timeouts"
	case Timeout:
		return "a stream didn't end in time after its client disconnected; raise the route's timeout"
	case TooManyAbandoned:
		return "too many streams had lost their clients to read them all to their end; set concurrent_requests, " +
			"or have the API send a running total"
	case Revocation, Shutdown:
	}
	return ""
}
