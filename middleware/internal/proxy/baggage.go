package proxy

import (
	"bytes"
	"slices"
	"strings"

	"go.opentelemetry.io/otel/baggage"
)

const baggageHeader = "baggage"

// dropCopiedBaggage discards the propagator's Baggage header if it only repeats the client's. The original is then
// forwarded like any other header. The copy can lack entries or encode them differently, and would restore a header that
// a hook deleted.
func (x *exchange) dropCopiedBaggage() {
	injected, isSet := x.trace[baggageHeader]
	if !isSet {
		return
	}

	lines := x.client.Request.Header.PeekAll(baggageHeader)
	sent, _ := baggage.Parse(string(bytes.Join(lines, []byte(",")))) // keeps the valid entries, as the propagator does
	entries := func(header string) []string { return slices.Sorted(strings.SplitSeq(header, ",")) }
	if slices.Equal(entries(injected), entries(sent.String())) {
		delete(x.trace, baggageHeader)
	}
}
