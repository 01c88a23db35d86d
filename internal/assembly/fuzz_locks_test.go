package assembly_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"
)

const (
	holderToken = "6f1d2c3b-4a59-4e68-9b7a-0c1d2e3f4a5b"
	asHolder    = "X-Volcano-Lock-Token: " + holderToken + "\r\n"
	jobSuccess  = "succeeded; period=60; started=2026-01-01T02:00:04.120Z; ago=0.002"

	uuidPattern = `[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`
	anyText     = `(?s).*`
)

// lockHeaderCases are requests that are valid apart from the fuzzed header. The lock named "held" belongs to holderToken.
// Acquires ask for another lock, so that they never wait.
var lockHeaderCases = []struct {
	request, others string
	header, example string
	syntax          string // pattern that every accepted value must match
	provesOwnership bool   // true if only the example value may change a lock
}{
	{request: "POST /locks/free/lease", header: "X-Volcano-Lock-Token", example: holderToken, syntax: uuidPattern},
	{request: "PATCH /locks/held/lease", header: "X-Volcano-Lock-Token", example: holderToken, syntax: uuidPattern, provesOwnership: true},
	{request: "DELETE /locks/held/lease", header: "X-Volcano-Lock-Token", example: holderToken, syntax: uuidPattern, provesOwnership: true},
	{request: "POST /locks/free/lease", others: asHolder, header: "X-Volcano-Lock-Holder", example: `worker "7"`, syntax: `[ -~]{1,128}`},
	{request: "PATCH /locks/held/lease", others: asHolder, header: "X-Volcano-Lock-Holder", example: "worker", syntax: `[ -~]{1,128}`},
	{request: "POST /locks/free/lease", others: asHolder, header: "X-Volcano-Request-Id", example: holderToken, syntax: uuidPattern},
	{request: "POST /locks/free/lease", others: asHolder, header: "Prefer", example: `respond-async, wait="25"; a=b`, syntax: anyText},
	{request: "POST /locks/free/lease", others: asHolder, header: "X-Http-Method-Override", example: "POST", syntax: anyText},
	{request: "DELETE /locks/held", header: "If-Match", example: `"FENCE"`, syntax: `"0*FENCE"`},
	{
		request: "POST /locks/free/lease", others: asHolder, header: "X-Volcano-Job", example: "start; overdue=90",
		syntax: `\W*start\W*(;\W*overdue=\+?\d+\W*)?`,
	},
	{
		request: "DELETE /locks/held/lease", others: asHolder, header: "X-Volcano-Job", example: jobSuccess,
		syntax: `\W*(succeeded|failed)\W*(;\W*(period|started|ago|overdue)=[^;\n]+){1,4}`,
	},
	{
		request: "DELETE /locks/held/lease", others: headerLines("X-Volcano-Job", jobSuccess),
		header: "X-Volcano-Lock-Token", example: holderToken, syntax: uuidPattern,
	},
	{
		request: "DELETE /locks/held/lease", others: asHolder + headerLines("X-Volcano-Job", "failed; started=2026-01-01T02:00:04Z"),
		header: "X-Volcano-Job-Reason", example: "exit status 1", syntax: anyText,
	},
}

// FuzzLockHeaders checks that a malformed header gets a 4xx, that a refused request changes no lock, and that only the
// holder's token renews or releases a lease. FENCE in a value stands for the held lock's fencing token.
func FuzzLockHeaders(f *testing.F) {
	for i, c := range lockHeaderCases {
		for _, value := range []string{c.example, c.example + "\n" + c.example, c.example + "; é", strings.Replace(holderToken, "6", "7", 1), `"9999"`, ""} {
			f.Add(uint8(i), value)
		}
	}
	anonymous := startFuzzGateway(f, nil)

	f.Fuzz(func(t *testing.T, index uint8, input string) {
		c := lockHeaderCases[int(index)%len(lockHeaderCases)]
		if len(headerLines(c.header, input)) > maxFuzzInput {
			return
		}

		// Each input gets its own project, so that a failure doesn't depend on earlier inputs.
		client := anonymous.withKey(t, uuid.New(), "locks.manage")
		granted := client.succeed(t, "POST /locks/held/lease", asHolder, ttl)
		withFence := strings.NewReplacer("FENCE", strings.Trim(granted.header.Get("Etag"), `"`)).Replace
		headers := c.others + headerLines(c.header, withFence(input))
		value := strings.Trim(withFence(input), " \t")

		before := client.succeed(t, "GET /locks", "", "").body
		got := client.send(t, c.request+" HTTP/1.1", headers, `{"ttl_seconds":900}`)
		after := client.succeed(t, "GET /locks", "", "").body

		isWellFormed := regexp.MustCompile("^(" + withFence(c.syntax) + ")$").MatchString(value)
		isAccepted := got.status/100 == 2
		isFromOther := c.provesOwnership && !strings.EqualFold(value, c.example)
		switch {
		case input == c.example && (!isAccepted || after == before):
			t.Errorf("%s with %q: got %s and locks %s, want a 2xx and a change", c.request, headers, got, after)
		case !got.isRefusal() && (!isAccepted || !isWellFormed):
			t.Errorf("%s with %q: got %s, want a 4xx, or a 2xx if the value matches %s", c.request, headers, got, c.syntax)
		case (got.isRefusal() || isFromOther) && after != before:
			t.Errorf("%s with %q: got %s and locks %s, want them unchanged: %s", c.request, headers, got, after, before)
		}
	})
}
