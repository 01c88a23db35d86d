package auditlog

import "strings"

// Miss has what is known about a search of the history that didn't find an id. The fields are texts, because that is
// what the command gets from a gateway of any release.
type Miss struct {
	Omitted  string // the sentences of Search.Omitted
	Coverage string // Coverage.String; may be empty
	Searched string // a sentence that says which kinds of id were searched
}

// Causes returns the possible causes, the likeliest first. There is always more than one.
func (m Miss) Causes() (causes []string) {
	if setting := settingIn(m.Omitted); setting != "" {
		causes = append(causes, setting)
	}
	if strings.Contains(m.Omitted, logsSuccesses) {
		causes = append(causes, logsSuccesses+" To add them, set GATEWAY_AUDIT_FORWARDED=all.")
	}

	coverage, isInMemory := strings.CutSuffix(m.Coverage, onlyMemory)
	if isInMemory {
		causes = append(causes, "The history is only in this gateway's memory; to search all gateways, set GATEWAY_AUDIT_HISTORY=store.")
	}

	const inLog = "The request may be only in the log: try gateway audit ID --file FILE. "
	return append(causes,
		strings.TrimSpace(inLog+strings.TrimSuffix(coverage, noLosses)),
		"Floods of rejected or unauthenticated requests are only partly recorded.",
		m.Searched,
	)
}
