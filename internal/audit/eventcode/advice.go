package eventcode

import "regexp"

// referral matches the last sentence of an error if it only refers the client to the operator.
var referral = regexp.MustCompile(` (?:Contact|Ask) the API provider [^.]*\.$`)

// ForOperator removes advice like "Contact the API provider" from an error that was written for a client. The operator
// is that provider.
func ForOperator(text string) string { return referral.ReplaceAllString(text, "") }
