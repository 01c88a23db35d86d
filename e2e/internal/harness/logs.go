package harness

import (
	"bytes"
	"encoding/json"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// Output collects a process's output. It's safe to read while the process is running.
type Output struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.Write(p)
}

func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}

// Lines returns the complete lines so far.
func (o *Output) Lines() []string { return CompleteLines(o.String()) }

// StopReading stops draining the output, so the pipe fills up and the gateway's writes block.
func (o *Output) StopReading() { o.mu.Lock() }

// ResumeReading undoes StopReading.
func (o *Output) ResumeReading() { o.mu.Unlock() }

// CompleteLines splits text into lines, dropping the last one if it's unterminated.
func CompleteLines(text string) []string {
	end := strings.LastIndexByte(text, '\n')
	if end < 0 {
		return nil
	}
	return strings.Split(text[:end], "\n")
}

// Record is a JSON object, such as a log line.
type Record map[string]any

// ParseRecord decodes a JSON object.
func ParseRecord(line string) (Record, error) {
	var r Record
	err := json.Unmarshal([]byte(line), &r)
	return r, err
}

// Text returns a field's value, or "" if it's missing or isn't a string.
func (r Record) Text(name string) string {
	text, _ := r[name].(string)
	return text
}

// WantFields checks some of the record's fields. Numbers are float64, and nil means that the field must be missing.
func (r Record) WantFields(t *testing.T, want Record) {
	t.Helper()
	for name, value := range want {
		if r[name] != value {
			t.Errorf("%s is %v, want %v, in %v", name, r[name], value, r)
		}
	}
}

// AuditLines waits for a request's audit lines, which are written asynchronously, and returns them.
func (g *Gateway) AuditLines(t testing.TB, requestID string, want int) (found []Record) {
	t.Helper()
	testkit.Eventually(t, "audit line of request "+requestID, func() bool {
		found = nil
		for _, line := range g.Stdout.Lines() {
			if strings.Contains(line, requestID) && AuditedID(t, line) == requestID {
				r, _ := ParseRecord(line) // already validated by AuditedID
				found = append(found, r)
			}
		}
		return len(found) >= want
	})

	if len(found) != want {
		t.Errorf("%d audit lines, want %d: %v", len(found), want, found)
	}
	return found
}

// AuditLine returns the request's audit line. There must be exactly one.
func (r Response) AuditLine(t testing.TB) Record {
	t.Helper()
	return r.gateway.AuditLines(t, r.Header.Get(RequestIDHeader), 1)[0]
}

// AuditedID returns an audit line's request ID and checks that it's the first field.
func AuditedID(t testing.TB, line string) string {
	t.Helper()
	var r struct {
		ID string `json:"request_id"`
	}
	err := json.Unmarshal([]byte(line), &r)
	id := r.ID
	if err != nil || uuid.Validate(id) != nil || !strings.HasPrefix(line, `{"request_id":"`) {
		t.Errorf("an audit line isn't an object that starts with the request id: %s", line)
	}
	return id
}
