package auditcmd

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/text/safecsv"
)

// eventColumns lists the CSV columns, named after the audit event's JSON fields. Scripts read them by position, so the
// order must not change. Fields that aren't listed follow, in the order of audit.Event.
var eventColumns = []string{
	"request_id", "summary", "requests", "dropped_events", "time",
	"project_id", "key_id", "credential_kind", "old_secret", "user_id", "issuer",
	"operation", "lock_key", "owner", "holder", "acquired_at", "requested_by", "ttl_seconds", "job_result", "job_seconds",
	"method", "path", "route", "upstream", "proxy_request_id", "credits",
	"status", "code", "reason", "outcome", "fencing_token", "expires_at", "taken_over", "quota_used", "quota_limit", "duration_ms",
	"client", "gateway", "limit", "upstream_ms", "queue_ms", "plan", "user_agent", "begins",
	"client_request_id", "upstream_request_id", "trace_id",
	"ended_by", "first_byte_ms", "total_ms", "bytes_sent", "bytes_received",
	"limit_group", "cost_estimated", "duplicate",
}

// eventCSV prints events as CSV.
type eventCSV struct {
	out     safecsv.Writer
	columns []string
	fields  map[string][]int // audit.Event field indexes, by JSON name
}

func newEventCSV(out io.Writer) eventCSV {
	c := eventCSV{safecsv.NewWriter(out), slices.Clone(eventColumns), map[string][]int{}}
	for field := range reflect.TypeFor[audit.Event]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		c.fields[name] = field.Index
		if !slices.Contains(c.columns, name) {
			c.columns = append(c.columns, name)
		}
	}

	c.out.Write(c.columns...)
	return c
}

func (c eventCSV) print(e *audit.Entry) {
	event := reflect.ValueOf(e.Event)
	cells := make([]string, len(c.columns))
	for i, name := range c.columns {
		cells[i] = csvCell(event.FieldByIndex(c.fields[name]))
	}
	c.out.Write(cells...)
}

func (c eventCSV) flush() error { return c.out.Flush() }

// csvCell formats an event field. Zero values become empty cells.
func csvCell(value reflect.Value) string {
	if value.IsZero() {
		return ""
	}
	switch v := value.Interface().(type) {
	case time.Time:
		return v.UTC().Format(time.RFC3339Nano)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

func (c eventCSV) close() error { return c.flush() }
