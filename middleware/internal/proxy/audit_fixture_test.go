package proxy_test

import (
	"io"

	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// keptAudit is an audit log that also keeps its events in memory, as a gateway's history does.
type keptAudit struct {
	*request.Audit
	archive *auditlog.Archive
}

func newKeptAudit(out io.Writer, config request.AuditConfig) keptAudit {
	archive := auditlog.InMemory()
	config.Keep = archive.Add
	return keptAudit{request.NewAudit(out, config), archive}
}

// Recent returns the lines of the kept events, oldest first.
func (a keptAudit) Recent() (lines [][]byte) {
	for _, e := range a.archive.Recent() {
		lines = append(lines, e.Line)
	}
	return lines
}
