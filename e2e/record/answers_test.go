package record

import (
	"fmt"
	"os"
	"strings"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// queryLog runs the commands in testdata/queries.txt on the audit log and returns the content of answers.txt.
func (r *recording) queryLog(log string) string {
	values := map[string]string{
		"SYNCER":          syncer.String(),
		"LEAKED_KEY":      r.leaked.Key,
		"LEAKED_KEY_ID":   r.leaked.KeyID,
		"WAITING_REQUEST": r.lastRequestID(log, `"begins":"acquire"`, `"lock_key":"report:7"`),
		"MASKED_REQUEST":  r.lastRequestID(log, `"path":"/locks/report:7/lease/`),
	}
	queries := os.Expand(harness.ReadFile(r.t, "testdata/queries.txt"), func(name string) string { return values[name] })
	path := harness.WriteFile(r.t, "audit.jsonl", log)

	var answers strings.Builder
	answers.WriteString("# What this release printed for audit.jsonl. Each paragraph has the arguments of a command, and then its output.\n")
	for _, query := range harness.CompleteLines(queries) {
		out, err := harness.CommandOf(r.t, r.g.Program, nil, append(strings.Fields(query), "--file", path)...).Output()
		if err != nil || len(out) == 0 {
			r.t.Fatalf("gateway %s: got output %q and error %v, want at least one line", query, out, err)
		}
		fmt.Fprintf(&answers, "\n%s\n%s", query, out)
	}
	return answers.String()
}

// lastRequestID returns the request id in the log's last line that contains all the parts.
func (r *recording) lastRequestID(log string, parts ...string) (id string) {
	for line := range strings.Lines(log) {
		if fixture.ContainsAll(line, parts) {
			event, err := harness.ParseRecord(line)
			must(r.t, err)
			id = event.Text("request_id")
		}
	}
	if id == "" {
		r.t.Fatalf("no line of the audit log contains %q", parts)
	}
	return id
}
