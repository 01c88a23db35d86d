package costrule

// Reason explains why a request was billed an estimate when the API should have reported its cost. It's used as a metric label.
type Reason string

// The reasons for an estimate.
const (
	NoNumber         Reason = "no_number"          // the body was complete but had none of the fields in cost_field
	InvalidNumber    Reason = "invalid_number"     // a number was too large, or cost_header wasn't a number
	LoweredNumber    Reason = "lowered_number"     // a later stream event reported less than was billed
	InTrailer        Reason = "in_trailer"         // cost_header was declared as a trailer, which arrives after the charge
	ClosedByAPI      Reason = "broken_off"         // the API closed the connection early
	Timeout          Reason = "timeout"            // the route's timeout expired after the client disconnected
	TooManyAbandoned Reason = "too_many_abandoned" // the client disconnected, and too many requests were already running without a client
	Revocation       Reason = "revocation"         // the request lost its authorization while in flight
	Shutdown         Reason = "shutdown"           // the gateway shut down
)

// Advice describes what happened and how the operator can fix it. It returns "" for Revocation and Shutdown, which need
// no warning because the operator caused them.
func (r Reason) Advice() string {
	switch r {
	case NoNumber:
		return "a response had no whole number in its cost field; check the route's cost_field, and have the API send its usage " +
			"in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage"
	case InvalidNumber:
		return "a number in a cost field or a cost header was ignored; the API has to send a whole number from 0 to 1000000000"
	case LoweredNumber:
		return "a stream reported a total and then lowered it, and the higher total was billed; have the API send only actual totals, " +
			"or offer customers a different endpoint"
	case InTrailer:
		return "the API put the cost header in a trailer, which isn't billed; have it send a header, or report the cost in the body " +
			"and set cost_field"
	case ClosedByAPI:
		return "the API aborted a response; check the API's log and timeout settings"
	case Timeout:
		return "a stream didn't end in time after its client disconnected; raise the route's timeout"
	case TooManyAbandoned:
		return "so many clients disconnected that the gateway couldn't finish reading all their streams; set concurrent_requests, " +
			"or have the API send a running total"
	case Revocation, Shutdown:
	}
	return ""
}
