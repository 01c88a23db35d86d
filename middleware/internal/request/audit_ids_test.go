package request_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
	"go.opentelemetry.io/otel/trace"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/embedded"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

func TestAudit_RecordsCorrelationIDsWithoutSecrets(t *testing.T) {
	const (
		own         = "bdd21d72-1277-4343-be32-284ad670928f"
		traceID     = "4bf92f3577b34da6a3ce929d0e0e4736"
		traceparent = "00-" + traceID + "-00f067aa0ba902b7-00"
		token       = "4BF92F35-77B3-4DA6-A3CE-929D0E0E4736" // the trace id, as a UUID
		jwt         = "eyJhbGciOiJIUzI1NiJ9.eyJhIjoxfQ.c2ln"
		adoptedKey  = "live_0123456789"
		unchecked   = "test_0123456789" // as on a route with auth: off, or from a blocked address
	)
	long := strings.Repeat("a", 120)
	unsampled := trace.SpanFromContext(trace.ContextWithSpanContext(t.Context(), trace.SpanContext{}.WithTraceID(trace.TraceID{15: 1})))

	for name, test := range map[string]struct {
		request, added, response, traceparent, tokenHeader string
		isFromProxy                                        bool
		span                                               trace.Span
		want                                               string // the ids of the proxy, the client, the API and the trace
	}{
		"all three":              {request: "c", response: "u", traceparent: traceparent, want: "|c|u|" + traceID},
		"an echo":                {request: "c", response: "C", isFromProxy: true, want: "c|||"},
		"our id again":           {request: strings.ToUpper(own), response: strings.ReplaceAll(own, "-", ""), want: "|||"},
		"our id from a proxy":    {request: own, isFromProxy: true, want: own + "|||"},
		"a proxy adds its id":    {request: "c", added: "p", isFromProxy: true, want: "p|c||"},
		"a proxy adds a secret":  {request: "c", added: "p-" + adoptedKey, isFromProxy: true, want: "p-[token]|c||"},
		"a proxy adds a token":   {request: "c", added: token, tokenHeader: protocol.HeaderLockToken, isFromProxy: true, want: "|c||"},
		"a client sends two ids": {request: "c", added: "p", want: "|c||"},
		"our id within others":   {request: "https://ci.test/" + own, response: own + "&try=2", want: "|https://ci.test/" + own + "|" + own + "&try=2|"},
		"an invalid traceparent": {traceparent: "ff" + traceparent[2:], want: "|||"},
		"an unsampled span":      {traceparent: traceparent, span: unsampled, want: "|||00000000000000000000000000000001"},
		"a long id":              {request: long + long, want: "|" + long + "aaaaa…||"},
		"a huge id":              {request: strings.Repeat("a", request.MaxSearchedID+1), want: "|||"},
		"credentials":            {request: long + jwt, response: "u-" + adoptedKey, isFromProxy: true, want: long + "[token]||u-[token]|"},
		"an unchecked bearer":    {request: "c-" + unchecked, response: "u-" + unchecked, want: "|c-[token]|u-[token]|"},
		"the lock token":         {request: long + token, response: traceID, traceparent: traceparent, tokenHeader: protocol.HeaderLockToken, want: "|||"},
		"a token without dashes": {request: "try-1-" + traceID, response: "u", isFromProxy: true, tokenHeader: protocol.HeaderLockToken, want: "||u|"},
	} {
		r := &request.Record{Event: audit.Event{RequestID: own, Operation: audit.Forward, Status: http.StatusBadGateway}, Span: test.span}
		r.ExternalIDs.IsFromProxy = test.isFromProxy
		r.SentCredential = []byte(adoptedKey)

		c := &fasthttp.RequestCtx{}
		request.SetRecord(c, r)
		c.Request.Header.Set("X-Request-Id", test.request)
		if test.added != "" {
			c.Request.Header.Add("X-Request-Id", test.added)
		}
		c.Request.Header.Set("Authorization", "Bearer "+unchecked)
		c.Request.Header.Set("traceparent", test.traceparent)
		c.Request.Header.Set(test.tokenHeader, token)
		c.Response.Header.Set("X-Request-Id", test.response)

		a := requesttest.NewKeptAudit(io.Discard, request.AuditConfig{})
		a.Write(c, r)
		_ = a.Close(t.Context())
		if got := strings.Join(a.Archive.Recent()[0].IDs()[1:], "|"); got != test.want {
			t.Errorf("%s: the event has the ids %q, want %q", name, got, test.want)
		}
	}
}

func TestAudit_LocksAndGuardsRecordCorrelationIDsInBothStrictLines(t *testing.T) {
	f := newStrictFixture(t)
	f.out.Open()
	embedded := embedded.New(server.Observer{Audit: f.locks.Audit}, f.locks, configs.Settings{})
	host := fiber.New(fiber.Config{DisableHeaderNormalizing: true})
	host.Use(func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderXRequestID, "app-1")
		return c.Next()
	}, embedded.Handler(), embedded.GuardFor(nil, func(*fiber.Ctx, *request.Record) {}))

	for _, path := range []string{"/locks/a/lease", "/guarded"} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, strings.NewReader(`{"ttl_seconds":60}`))
		request.Header = http.Header{"Authorization": {"Bearer " + f.Key}, protocol.HeaderLockToken: {requesttest.LockTokenText}, "x-request-id": {path}}
		response, err := host.Test(request, -1)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()

		id := `"client_request_id":"` + path
		testkit.Eventually(t, path+" has its ids in both lines", func() bool {
			return f.out.Count(id, `"begins"`) == 1 && f.out.Count(id, `"upstream_request_id":"app-1"`) == 1
		})
	}
}

func TestAudit_LogsEveryUpstreamErrorForCustomers(t *testing.T) {
	const sent = 4 * request.CappedLines
	for kind, want := range map[auth.Kind]int{auth.ServiceRole: sent, auth.AuthUser: sent, auth.Anon: request.CappedLines, "": request.CappedLines} {
		r := &request.Record{Event: audit.Event{RequestID: "id", Operation: audit.Forward, Status: http.StatusUnprocessableEntity}}
		r.Caller.Kind = kind
		c := &fasthttp.RequestCtx{}
		request.SetRecord(c, r)

		var out testkit.Log
		a := requesttest.NewKeptAudit(&out, request.AuditConfig{Forwarded: configs.AuditErrors})
		for range sent {
			a.Write(c, r)
		}
		_ = a.Close(t.Context())

		events := slices.DeleteFunc(a.Archive.Recent(), func(e *audit.Entry) bool { return e.Summary != "" })
		if lines := out.Count("request_id"); lines != want || len(events) != request.CappedLines {
			t.Errorf("%d errors for the role %q gave %d lines and %d events, want %d and %d", sent, kind, lines, len(events), want, request.CappedLines)
		}
	}
}
