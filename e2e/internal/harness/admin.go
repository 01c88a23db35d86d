package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
)

// AdminGet sends a GET request to the admin listener. It returns status 0 if there was no response.
func (g *Gateway) AdminGet(path string) (status int, body string) {
	ctx, cancel := context.WithTimeout(context.Background(), MaxWait)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, g.AdminURL+path, nil)
	if err != nil {
		return 0, err.Error()
	}
	request.Header.Set("Accept-Encoding", "identity") // compression is very slow under the race detector

	r, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer r.Body.Close() //nolint:errcheck // read to its end
	text, err := io.ReadAll(r.Body)
	if err != nil {
		return 0, err.Error()
	}
	return r.StatusCode, string(text)
}

// WantAdmin fails the test unless the admin endpoint at path returns the given status and its body contains the given text.
func (g *Gateway) WantAdmin(path string, status int, words string) {
	g.t.Helper()
	if got, body := g.AdminGet(path); got != status || !strings.Contains(body, words) {
		g.t.Errorf("%s: %d %s, want %d and %q", path, got, body, status, words)
	}
}

// UntilAdmin waits until the admin endpoint at path returns 200 and its body contains the given text.
func (g *Gateway) UntilAdmin(t *testing.T, path, words string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%s responds with 200 and %q", path, words), func() bool {
		got, body := g.AdminGet(path)
		return got == http.StatusOK && strings.Contains(body, words)
	})
}

// Notices returns the gateway's notices with the given severity.
func (g *Gateway) Notices(severity health.Severity) (found []health.Notice) {
	g.t.Helper()
	_, body := g.AdminGet("/notices")
	var all []health.Notice
	if err := json.Unmarshal([]byte(body), &all); err != nil {
		g.t.Fatalf("/notices: %v in %s", err, body)
	}

	for _, n := range all {
		if n.Severity == severity {
			found = append(found, n)
		}
	}
	return found
}
