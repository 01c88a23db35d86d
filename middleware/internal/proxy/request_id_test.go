package proxy_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestRequestID_IsAddedIfAPIWouldGetNone(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	for name, c := range map[string]struct {
		trusted, sent []string
		want          string
	}{
		"no id":                  {nil, nil, "OURS"},
		"the client's":           {nil, []string{"x-request-id: 7"}, "7"},
		"a hop-by-hop one":       {nil, []string{"X-Request-Id: 7", "Connection: X-Request-Id"}, "OURS"},
		"ours, from the client":  {nil, []string{"X-Volcano-Request-Id: " + uuid.NewString()}, ""},
		"a header for proxies":   {[]string{"X-Request-ID"}, []string{"X-Request-Id: 7"}, ""},
		"a header that's barred": {[]string{"-X-Request-Id"}, nil, ""},
	} {
		startGateway(t, upstream, func(s *configs.Settings) { s.TrustedHeaders = c.trusted }).get("/", c.sent...)
		_, headers := parseHead(receive(t, heads, name))

		want := strings.ReplaceAll(c.want, "OURS", headers["x-volcano-request-id"][0])
		if got := strings.Join(headers["x-request-id"], "|"); got != want {
			t.Errorf("%s: the API got the X-Request-Id %q, want %q", name, got, want)
		}
	}
}

func TestRequestID_IgnoresUploadTrailer(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header()["x-request-id"] = []string{"api-1"} // Phoenix spells it like this
	}), withAudit)

	c := g.connect()
	c.write(requestText("POST /", "Transfer-Encoding: chunked") + "1\r\na\r\n0\r\nX-Request-Id: trailer\r\nUser-Agent: trailer\r\n\r\n")
	c.read(http.MethodPost)

	testkit.Eventually(t, "the upload is logged", func() bool { return len(g.audit.Recent()) == 1 })
	if line := string(g.audit.Recent()[0]); strings.Contains(line, "trailer") || !strings.Contains(line, `"upstream_request_id":"api-1"`) {
		t.Errorf("got audit line %s, want the API's request ID and nothing from the trailers", line)
	}
}
