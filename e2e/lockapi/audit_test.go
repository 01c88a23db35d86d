package lockapi

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestAudit_OneLinePerRequest(t *testing.T) {
	t.Parallel()
	CheckAuditLines(t, harness.Start)
}

func TestAudit_MalformedRequests(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	for name, c := range map[string]struct {
		text      string
		status    int
		operation string
	}{
		"both Content-Length and chunked": {"POST /locks/key/lease HTTP/1.1\r\nHost: gateway\r\n" + harness.LengthHeader("{}") + harness.ChunkedHeader + "\r\n{}", 400, "acquire"},
		"a folded header":                 {"GET /locks/key HTTP/1.1\r\nHost: gateway\r\nX: y\r\n z\r\n\r\n", 400, "read"},
		"too many headers":                {"PATCH /locks/key/lease HTTP/1.1\r\nHost: gateway\r\n" + strings.Repeat("a:\r\n", 256) + "\r\n", 431, "renew"},
	} {
		t.Run(name, func(t *testing.T) {
			conn := harness.Connect(t, g)
			if _, err := io.WriteString(conn, c.text); err != nil {
				t.Fatal(err)
			}
			r, _, err := harness.ReadResponse(bufio.NewReader(conn), false)
			if err != nil {
				t.Fatal(err)
			}
			line := g.AuditLines(t, r.Header.Get(harness.RequestIDHeader), 1)[0]
			line.WantFields(t, harness.Record{"status": float64(c.status), "operation": c.operation})
		})
	}
}

// TestAudit_LinesDontMixRequests sends different requests on the same connections. The server reuses
// its buffers, so an audit event that still pointed into one would show parts of a later request.
func TestAudit_LinesDontMixRequests(t *testing.T) {
	t.Parallel()
	const connections, each = 8, 50
	project := uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project)})
	credential := g.Client(t, project).Credential
	var all sync.WaitGroup
	var mu sync.Mutex
	want := map[string]harness.Record{} // by request id
	for n := range connections {
		all.Go(func() {
			conn, err := harness.Dial(t, g)
			if err != nil {
				t.Error(err)
				return
			}
			defer conn.Close() //nolint:errcheck // done
			in := bufio.NewReader(conn)
			for i := range each {
				id, owner, ttl := uuid.NewString(), uuid.New(), 60+i
				key := fmt.Sprintf("k%d-%d-%s", n, i, strings.Repeat("x", (n*31+i*17)%90))
				fmt.Fprintf(conn, "POST /locks/%s/lease HTTP/1.1\r\nHost: gateway\r\n%s: Bearer %s\r\n%s: %s\r\n%s: %s\r\n%s\r\n%s",
					key, harness.AuthorizationHeader, credential, harness.RequestIDHeader, id, harness.LockTokenHeader, owner,
					harness.LengthHeader(harness.TTLBody(ttl)), harness.TTLBody(ttl))
				if r, body, err := harness.ReadResponse(in, false); err != nil || r.StatusCode != http.StatusCreated {
					t.Errorf("acquire: got response %v, body %s, error %v; want status 201", r, body, err)
					return
				}
				mu.Lock()
				want[id] = harness.Record{"lock_key": key, "operation": "acquire", "ttl_seconds": float64(ttl), "owner": fingerprint(owner)}
				mu.Unlock()
			}
		})
	}
	all.Wait()
	g.Stop()
	lines := g.Stdout.Lines()
	if len(lines) != connections*each {
		t.Errorf("%d audit lines, want %d", len(lines), connections*each)
	}
	for _, line := range lines {
		r, _ := harness.ParseRecord(line) // Stop has already validated the line
		r.WantFields(t, want[r.Text("request_id")])
	}
}

func TestAudit_FindsRetriesByRequestID(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	c, id := g.Client(t, uuid.New()), uuid.NewString()
	for _, owner := range []uuid.UUID{uuid.New(), uuid.New()} {
		c.Do(harness.Acquire("key", owner, 60).With(harness.RequestIDHeader, id))
		c.Read("key")
	}
	g.AuditLines(t, id, 2)
	var lines []harness.Record
	status, body := g.AdminGet("/audit?request_id=" + id)
	if err := json.Unmarshal([]byte(body), &lines); err != nil || status != 200 || len(lines) != 2 {
		t.Fatalf("searching by request ID: got status %d, body %s, error %v; want 200 with two lines", status, body, err)
	}
	lines[0].WantFields(t, harness.Record{"status": 201.0})
	lines[1].WantFields(t, harness.Record{"status": 409.0})
}

func TestAudit_AppendsToFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "audit.log")
	g := harness.Start(t, harness.Settings{"GATEWAY_AUDIT_LOG": path})
	c := g.Client(t, uuid.New())
	first := c.Read("key").Header.Get(harness.RequestIDHeader)
	g.Stop()
	g.Run()
	second := c.Read("key").Header.Get(harness.RequestIDHeader)
	g.Stop()
	lines := harness.CompleteLines(harness.ReadFile(t, path))
	if len(lines) != 2 || harness.AuditedID(t, lines[0]) != first || harness.AuditedID(t, lines[1]) != second {
		t.Errorf("the file has %q, want requests %s and %s", lines, first, second)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("audit log: got mode %v, error %v; want 0600", info.Mode(), err)
	}
}
