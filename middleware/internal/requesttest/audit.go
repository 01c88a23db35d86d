package requesttest

import (
	"io"

	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// KeptAudit is an audit log that also keeps its events in memory, as a gateway's history does.
type KeptAudit struct {
	*request.Audit
	Archive *auditlog.Archive
}

// NewKeptAudit returns an audit log that writes to out.
func NewKeptAudit(out io.Writer, config request.AuditConfig) KeptAudit {
	archive := auditlog.InMemory()
	config.Keep = archive.Add
	return KeptAudit{request.NewAudit(out, config), archive}
}

// Recent returns the lines of the kept events, oldest first.
func (a KeptAudit) Recent() (lines [][]byte) {
	for _, e := range a.Archive.Recent() {
		lines = append(lines, e.Line)
	}
	return lines
}
