package middleware

import (
	"io"
	"strings"
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
)

func TestAudit_ChoosesForwardedRequests(t *testing.T) {
	const sent = 2 * strangerLines
	for name, c := range map[string]struct {
		record      Record
		errors, all int // lines with each setting
	}{
		"success":                 {Record{Status: 200}, 0, sent},
		"fenced":                  {Record{Status: 200, Has: Headers{Fence: true}}, sent, sent},
		"refused by the gateway":  {Record{Status: 429, Code: CodeForwardLimited}, strangerLines, strangerLines},
		"refused by the upstream": {Record{Status: 404}, strangerLines, sent},
		"an unknown key":          {Record{Status: 503, Code: CodeUnavailable, unverified: &auth.Refusal{}}, strangerLines, strangerLines},
		"failed":                  {Record{Status: 502, Code: CodeUpstream}, sent, sent},
	} {
		for setting, want := range map[string]int{configs.AuditErrors: c.errors, configs.AuditAll: c.all, configs.AuditOff: 0} {
			a := NewAudit(io.Discard, AuditConfig{Forwarded: setting})
			for _, project := range []string{"first", "second"} { // one's flood doesn't hide the other's requests
				c.record.Operation, c.record.ProjectID = audit.Forward, project
				c.record.userID = "user-7"
				lines := 0
				for range sent {
					if a.wants(nil, &c.record) {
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

func TestPathOf_MasksATokenBeforeItIsCutOff(t *testing.T) {
	if got := pathOf([]byte("/verify/sk-eyJhbGciOiJIUzI1NiJ9.eyJ" + strings.Repeat("a", maxAuditedPath) + ".c2ln")); got != "/verify/sk-[token]" {
		t.Errorf("got %q", got)
	}
}

func TestPathOf(t *testing.T) {
	long := "/" + strings.Repeat("a", maxAuditedPath-1)
	for target, want := range map[string]string{"/a%20b?key=secret": "/a%20b", "/a#secret": "/a", "http://user:secret@host/": "", long + "b": long + "…"} {
		if got := pathOf([]byte(target)); got != want {
			t.Errorf("%s: got %q, want %q", target, got, want)
		}
	}
}
