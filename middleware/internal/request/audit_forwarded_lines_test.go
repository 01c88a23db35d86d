package request_test

import (
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestAudit_SummarizesAnonymousFloodsOnlyInTheHistory(t *testing.T) {
	const sent = 4 * request.CappedLines
	customer := request.Caller{Principal: auth.Principal{Kind: auth.ServiceRole}}
	for name, test := range map[string]struct {
		record         request.Record
		logged, stored int
	}{
		"a preflight":              {request.Record{Event: audit.Event{Status: 204}}, sent, request.CappedLines + 1},
		"a failure":                {request.Record{Event: audit.Event{Status: 502, Code: protocol.CodeUpstream}}, sent, request.CappedLines + 1},
		"a made-up platform token": {request.Record{Event: audit.Event{Status: 200, CredentialKind: string(auth.Platform)}}, sent, request.CappedLines + 1},
		"an ignored, revoked key":  {request.Record{Event: audit.Event{Status: 200, CredentialKind: string(auth.Anon), ProjectID: "p"}}, sent, request.CappedLines + 1},
		"a refusal":                {request.Record{Event: audit.Event{Status: 401, Code: protocol.CodeUnauthorized}}, request.CappedLines + 1, request.CappedLines + 1},
		"a customer":               {request.Record{Event: audit.Event{Status: 200}, Caller: customer}, sent, sent},
	} {
		var out testkit.Log
		a := requesttest.NewKeptAudit(&out, request.AuditConfig{Forwarded: configs.AuditAll})
		r := &test.record
		r.Operation = audit.Forward
		r.Client = "203.0.113.7"
		c := &fasthttp.RequestCtx{}
		request.SetRecord(c, r)

		for range sent {
			a.Write(c, r)
		}
		_ = a.Close(t.Context())

		var requests int64
		for _, e := range a.Archive.Recent() {
			requests += max(1, e.Requests)
		}
		if out.Count("") != test.logged || len(a.Recent()) != test.stored || requests != sent {
			t.Errorf("%s: got %d lines and %d events covering %d requests, want %d, %d and %d",
				name, out.Count(""), len(a.Recent()), requests, test.logged, test.stored, sent)
		}
	}
}

func TestAudit_RecordsReasonForInvalidOrOversizedRequest(t *testing.T) {
	for _, err := range []error{request.Invalid("The path is ambiguous."), admission.PermitBody(2, &policy.Route{MaxBody: policy.Inherited[int64]{Value: 1}})} {
		r := request.Record{Event: audit.Event{Operation: audit.Forward, QuotaUsed: 103, QuotaLimit: 1000}}
		r.SetErrorResponse(request.ToErrorResponse(err))
		if e := r.MainEvent(); e.Reason != err.Error() || (e.Limit != "" && e.QuotaLimit != 0) {
			t.Errorf("error %q: got event %+v; want the error as its reason, and no quota numbers from a different limit", err, e)
		}
	}
}

func TestAudit_RecordsWhetherAPIGotFailedRequest(t *testing.T) {
	for _, p := range []*request.ErrorResponse{
		{Status: 502, Code: protocol.CodeUpstream, Text: "The upstream can't be reached; the request was not sent. Try again."},
		{Status: 504, Code: protocol.CodeUpstreamTimeout, Text: "The upstream did not respond in time; it may have processed the request."},
	} {
		r := request.Record{Event: audit.Event{Operation: audit.Forward}}
		r.SetErrorResponse(p)
		if got := r.MainEvent().Reason; got != p.Text {
			t.Errorf("status %d: got reason %q, want %q", p.Status, got, p.Text)
		}
	}
}
