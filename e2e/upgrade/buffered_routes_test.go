package upgrade

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// TestPreviousRelease_SharesBufferedRoutes covers a route's buffer_body field, which 0.23.0 added. Both releases must
// apply it, and each must show why the other one refused a body.
func TestPreviousRelease_SharesBufferedRoutes(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if r.ContentLength < 0 {
			w.WriteHeader(http.StatusLengthRequired)
		}
	}))
	t.Cleanup(api.Close)

	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":  harness.NewSecret(),
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_UPSTREAM":    api.URL,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: required, buffer_body: true}}"),
	}
	gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)}

	tooLarge := fmt.Sprintf("Expect: 100-continue\r\nContent-Length: %d\r\n\r\n", limitdef.MaxBufferedBody+1)
	for _, g := range gateways {
		wantUploadStatus(t, g, harness.ChunkedHeader+"\r\n5\r\nhello\r\n0\r\n\r\n", http.StatusOK)
		wantUploadStatus(t, g, tooLarge, http.StatusRequestEntityTooLarge)
	}
	for _, g := range gateways {
		untilBothReleasesShown(t, g, g, []string{"audit", "--status", "413"}, `"code":"payload_too_large"`, "a route that buffers bodies")
	}
}

// wantUploadStatus sends a POST request that ends with rest, which holds the remaining headers and any body.
func wantUploadStatus(t *testing.T, g *harness.Gateway, rest string, want int) {
	t.Helper()
	conn := harness.Connect(t, g)
	fmt.Fprintf(conn, "POST /uploads HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n%s", g.Client(t, uuid.New()).Credential, rest)

	response, body, err := harness.ReadResponse(bufio.NewReader(conn), false)
	if err != nil {
		t.Fatalf("uploading %q to %s: got %v, want status %d", rest, g.Program, err, want)
	}
	if response.StatusCode != want {
		t.Fatalf("uploading %q to %s: got %d %s, want status %d", rest, g.Program, response.StatusCode, body, want)
	}
}
