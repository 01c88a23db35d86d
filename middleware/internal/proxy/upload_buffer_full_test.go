package proxy_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/internal/transport/spool"
)

// uploadOf returns a complete request with a body of size bytes, and that body.
func uploadOf(line string, size int, headers ...string) (request, body string) {
	body = strings.Repeat("x", size)
	return requestText(line, append(headers, lengthOf(size))...) + body, body
}

// setFreeSpace gives the gateway a spool on a volume with this many bytes free.
func (g *bufferingGateway) setFreeSpace(free int64) {
	s := spool.New(g.t.TempDir(), 100)
	s.Measure = func(string) (disk.Space, error) { return disk.Space{Free: free - s.Usage().Disk, Size: free}, nil }
	g.proxy.SetSpool(s)
}

func (g *bufferingGateway) wantAccepted(what, line string, size int, headers ...string) {
	g.t.Helper()
	request, body := uploadOf(line, size, headers...)
	if r := g.do(request); r.body != body {
		g.t.Errorf("%s got status %d and %.200q, want its %d bytes back", what, r.StatusCode, r.body, size)
	}
}

func (g *bufferingGateway) wantRefused(what string, r response, reason string) {
	g.t.Helper()
	p := r.errorResponse()
	isRetryable := r.StatusCode == http.StatusServiceUnavailable && p.Outcome == "not_applied" && r.Header.Get("Retry-After") != ""
	if !isRetryable || p.Code != eventcode.TooManyUploads || p.Text != reason {
		g.t.Errorf("%s got %d %v %.200s, want 503 with Retry-After, not_applied and %q", what, r.StatusCode, r.Header, r.body, reason)
	}
	if e := g.lastEvent(); e.Reason != reason {
		g.t.Errorf("%s got the event %s, want the reason %q", what, e.Line, reason)
	}
}

func TestBufferBody_UnauthenticatedUploadsLeaveDiskSpaceForProjects(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	g.setFreeSpace(16 * mib) // so one owner gets 6 MiB

	stalled := g.connect()
	stalled.write(requestText("PUT /", chunkedFraming) + chunk(strings.Repeat("x", 7*mib)))
	g.awaitSpool(spool.Usage{Memory: mib, Disk: 6 * mib, Files: 1})

	for what, headers := range map[string][]string{"an upload without a credential": nil, "an upload with an anon key": {bearerOf(t, auth.Anon)}} {
		c := g.connect()
		c.write(requestText("PUT /", append(headers, lengthOf(2*mib), "Expect: 100-continue")...))
		if status, _ := c.r.Peek(len("HTTP/1.1 503")); string(status) != "HTTP/1.1 503" {
			t.Fatalf("%s got %q first, want 503 instead of 100 Continue", what, status)
		}
		g.wantRefused(what, c.read(http.MethodPut), eventcode.NoDiskSpace)
	}

	g.wantAccepted("a project's upload", "PUT /", 2*mib, bearerOf(t, auth.ServiceRole))
	g.wantAccepted("a body that fits in memory", "PUT /", mib)
	g.wantAccepted("a streamed body", "PUT /videos", 10*mib)

	g.wantRefused("a chunked body", g.do(requestText("PUT /", chunkedFraming)+chunk(strings.Repeat("x", 2*mib))), eventcode.NoDiskSpace)
	if got := g.proxy.Warnings(); len(got) > 0 {
		t.Errorf("got the warnings %q, want none for uploads that can be retried", got)
	}

	_ = stalled.Close()
	g.awaitSpool(spool.Usage{})
	g.wantAccepted("a body that fits in the freed space", "PUT /", 7*mib)
}

func TestBufferBody_BodyThatCanNeverFitIsTooLarge(t *testing.T) {
	t.Parallel()
	for name, request := range map[string]string{
		"with a length": requestText("PUT /", lengthOf(8*mib)) + halfBody,
		"chunked":       requestText("PUT /", chunkedFraming) + chunk(strings.Repeat("x", 8*mib)),
	} {
		g := startBufferingGateway(t, echo)
		g.setFreeSpace(16 * mib)

		r := g.do(request)
		if r.StatusCode != http.StatusRequestEntityTooLarge || r.errorResponse().Code != "payload_too_large" || r.Header.Get("Retry-After") != "" {
			t.Errorf("%s: got %d %v %.200s, want 413 payload_too_large without Retry-After", name, r.StatusCode, r.Header, r.body)
		}
		if e := g.lastEvent(); !strings.Contains(e.Reason, "TMPDIR") {
			t.Errorf("%s: got the event %s, want a reason that names TMPDIR", name, e.Line)
		}
		if got := strings.Join(g.proxy.Warnings(), "; "); !strings.Contains(got, "TMPDIR") || !strings.Contains(got, "7 MiB") {
			t.Errorf("%s: got the warnings %q, want one that names TMPDIR and the limit of 7 MiB", name, got)
		}
	}
}

func TestBufferBody_HungUpstreamLeavesSpaceForAHealthyOne(t *testing.T) {
	t.Parallel()
	begun := make(chan struct{})
	hung := startUpstream(t, func(http.ResponseWriter, *http.Request) {
		close(begun)
		<-t.Context().Done()
	})
	g := startBufferingGateway(t, echo)
	g.setPolicy("routes: {/: {auth: required}, /hung: {auth: required, upstream: %q}}", hung)
	g.setFreeSpace(88 * mib)             // so the hung body takes nearly all of the project's share
	key := bearerOf(t, auth.ServiceRole) // the same project throughout

	request, _ := uploadOf("PUT /hung", hugeBody, key)
	g.connect().write(request)
	receive(t, begun, "the request to the hung upstream")

	g.wantRefused("another upload to the hung upstream", g.do(requestText("PUT /hung", key, lengthOf(4*mib))+halfBody), eventcode.NoDiskSpace)
	g.wantAccepted("an upload to the healthy upstream", "PUT /", 4*mib, key)
	g.proxy.Cancel()
}

func TestBufferBody_UnusableDirectoryRefusesOnlyLargeBodies(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	g.proxy.SetSpool(spool.New(filepath.Join(t.TempDir(), "missing"), 100))

	request, _ := uploadOf("PUT /", 2*mib)
	g.wantRefused("a large body", g.do(request), eventcode.NoTempFile)
	g.wantNoConnection()
	if got := strings.Join(g.proxy.Warnings(), "; "); !strings.Contains(got, "set TMPDIR") {
		t.Errorf("got the warnings %q, want one that says to set TMPDIR", got)
	}

	g.wantAccepted("a body that fits in memory", "PUT /", mib)
}

func TestBufferBody_FilesCountAsUpstreamConnections(t *testing.T) {
	t.Parallel()
	g := startBufferingGateway(t, echo)
	g.proxy.SetMaxDescriptors(2)
	begin := requestText("PUT /", chunkedFraming) + chunk(strings.Repeat("x", mib+page))

	first, second := g.connect(), g.connect()
	first.write(begin)
	second.write(begin)
	g.awaitSpool(spool.Usage{Memory: 2 * mib, Disk: 2 * page, Files: 2})

	g.wantRefused("a third file", g.do(begin), eventcode.TooManyFiles)
	g.get("/").wantUnsent(t, "a request while files have all descriptors")

	_ = first.Close()
	_ = second.Close()
	g.awaitSpool(spool.Usage{})
	g.wantAccepted("an upload after the files were closed", "PUT /", 2*mib)
}
