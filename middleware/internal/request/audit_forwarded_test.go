package request

import (
	"io"
	"strings"
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/protocol"
)

func TestAudit_SelectsWhichForwardedRequestsToLog(t *testing.T) {
	const sent = 2 * CappedLines
	for name, c := range map[string]struct {
		record      Record
		errors, all int // expected number of lines with each audit setting
	}{
		"success": {Record{Event: audit.Event{Status: 200}}, 0, sent},
		"fenced":  {Record{Event: audit.Event{Status: 200}, Has: Headers{Fence: true}}, sent, sent},
		"over a quota": {
			Record{Event: audit.Event{Status: 429, Code: protocol.CodeForwardLimited, Limit: limitdef.Burst, CredentialKind: string(auth.ServiceRole)}},
			sent, sent,
		},
		"a user without credits": {
			Record{Event: audit.Event{Status: 402, Code: protocol.CodeQuotaUsedUp, Limit: limitdef.CreditsPerDay, CredentialKind: string(auth.AuthUser)}},
			sent, sent,
		},
		"an anon key over a quota": {
			Record{Event: audit.Event{Status: 429, Code: protocol.CodeForwardLimited, Limit: limitdef.Burst, CredentialKind: string(auth.Anon)}},
			CappedLines, CappedLines,
		},
		"an address over its limit": {Record{Event: audit.Event{Status: 429, Code: protocol.CodeForwardLimited, Limit: limitdef.IPPerMinute}}, CappedLines, CappedLines},
		"a large body":              {Record{Event: audit.Event{Status: 413, Code: protocol.CodePayloadTooLarge, Limit: limitdef.MaxBody}}, CappedLines, CappedLines},
		"forbidden":                 {Record{Event: audit.Event{Status: 403, Code: protocol.CodeForbidden, CredentialKind: string(auth.ServiceRole)}}, CappedLines, sent},
		"forbidden for an anon key": {Record{Event: audit.Event{Status: 403, Code: protocol.CodeForbidden, CredentialKind: string(auth.Anon)}}, CappedLines, CappedLines},
		"the upstream's own 429":    {Record{Event: audit.Event{Status: 429, CredentialKind: string(auth.ServiceRole)}}, CappedLines, sent},
		"refused by the upstream":   {Record{Event: audit.Event{Status: 404}}, CappedLines, sent},
		"an unknown key":            {Record{Event: audit.Event{Status: 503, Code: protocol.CodeUnavailable}, unverified: &auth.Refusal{}}, CappedLines, CappedLines},
		"disconnected once sent":    {Record{Event: audit.Event{Status: 499, Code: "client_left"}, UpstreamTime: 1}, CappedLines, sent},
		"disconnected in queue":     {Record{Event: audit.Event{Status: 499, Code: "client_left"}, queueTime: 1}, CappedLines, CappedLines},
		"truncated response":        {Record{Event: audit.Event{Status: 200, Code: eventcode.Incomplete}, UpstreamTime: 1}, CappedLines, CappedLines},
		"failed":                    {Record{Event: audit.Event{Status: 502, Code: protocol.CodeUpstream}}, sent, sent},
	} {
		for setting, want := range map[string]int{configs.AuditErrors: c.errors, configs.AuditAll: c.all, "": c.all, configs.AuditOff: 0} {
			a := NewAudit(io.Discard, AuditConfig{Forwarded: setting})
			for _, project := range []string{"first", "second"} { // one project's flood must not hide the other's requests
				c.record.Operation, c.record.ProjectID = audit.Forward, project
				c.record.UserID = "user-7"
				lines := 0
				for range sent {
					if a.destinationOf(nil, &c.record) != auditlog.Nowhere {
						lines++
					}
				}
				if lines != want {
					t.Errorf("%s, %s, %s project: %d lines, want %d", name, setting, project, lines, want)
				}
			}
			_ = a.Close(t.Context())
		}
	}
}

func TestPathOf_MasksTokenBeforeTruncating(t *testing.T) {
	if got := PathOf([]byte("/verify/sk-eyJhbGciOiJIUzI1NiJ9.eyJ" + strings.Repeat("a", maxAuditedPath) + ".c2ln")); got != "/verify/sk-[token]" {
		t.Errorf("path with a long token: got %q, want /verify/sk-[token]", got)
	}
}

func TestPathOf(t *testing.T) {
	long := "/" + strings.Repeat("a", maxAuditedPath-1)
	for target, want := range map[string]string{"/a%20b?key=secret": "/a%20b", "/a#secret": "/a", "http://user:secret@host/": "", long + "b": long[:len(long)-3] + "…"} {
		if got := PathOf([]byte(target)); got != want {
			t.Errorf("pathOf(%q) = %q, want %q", target, got, want)
		}
	}
}

func TestAgentOf_MasksAndShortens(t *testing.T) {
	long := strings.Repeat("a", MaxAuditedName-4)
	for header, want := range map[string]string{
		"sdk/1 key=sk-eyJhbGciOiJIUzI1NiJ9.eyJ" + strings.Repeat("a", 500) + ".c2ln (linux)": "sdk/1 key=sk-[token] (linux)",

		"sdk/1 eyJhbGciOiJIUzI1NiJ9.eyJ" + strings.Repeat("a", maxMaskedHeader) + ".c2ln": "sdk/1 [token]",

		long + "bbbb":  long + "bbbb",
		long + "bbbbb": long + "b…",
		long + "ééé":   long + "…",
	} {
		if got := agentOf(header); got != want {
			t.Errorf("agentOf(%q) = %q, want %q", header, got, want)
		}
	}
}

const CappedLines = 50 // audit lines per 10 seconds for requests whose logging is capped
