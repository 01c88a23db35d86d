package audit

import (
	"testing"

	"github.com/project-locks/gateway/internal/testkit/refpage"
)

func TestReference_AuditEvents(t *testing.T) {
	refpage.Check(t, "audit-events.md", map[string]string{"fields": refpage.Fields(t, "audit/event.go", "Event")})
}
