package auditlog

import (
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
)

func TestMiss_StartsWithTheLikeliestCause(t *testing.T) {
	shared := Coverage{Shared: true}
	for _, c := range []struct {
		search   Search
		coverage Coverage
		want     string
	}{
		{Search{Forwarded: configs.AuditErrors}, Coverage{}, "set GATEWAY_AUDIT_FORWARDED=all"},
		{Search{Forwarded: configs.AuditErrors, IsStrict: true}, shared, "are in the audit log"},
		{Search{Forwarded: configs.AuditOff}, shared, "to errors or all"},
		{Search{Forwarded: configs.AuditAll}, Coverage{}, "GATEWAY_AUDIT_HISTORY=store"},
		{Search{Forwarded: configs.AuditAll}, Coverage{Shared: true, Dropped: 7, lastGap: time.Now()}, "7 events were dropped"},
		{Search{}, shared, "--file"},
	} {
		omitted := c.search.Omitted(audit.Query{ID: "import-8"}, audit.Page{})
		causes := Miss{Omitted: strings.Join(omitted, " "), Coverage: c.coverage.String(), Searched: SearchedIDs}.Causes()
		if !strings.Contains(causes[0], c.want) {
			t.Errorf("with %+v, the causes are %q, want %q in the first", c.search, causes, c.want)
		}
	}
}
