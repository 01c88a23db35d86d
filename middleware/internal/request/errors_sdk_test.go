package request_test

import (
	"testing"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestErrorResponse_UsesSDKFormatOnlyForForwardedRequests(t *testing.T) {
	const flat = `{"error":"No.","code":"forbidden"`
	const nested = `{"error":{"message":"No.","type":"forbidden","code":"forbidden"},"code":"forbidden"`
	for _, row := range []struct{ operation, format, wantBody, wantID string }{
		{audit.Forward, "flat", flat + `,"request_id":"id"}`, "id"},
		{audit.Forward, "nested", nested + `,"request_id":"id"}`, "id"},
		{audit.Registry, "nested", flat + "}", ""},
		{"acquire", "nested", flat + "}", ""},
	} {
		parsed, err := policy.Parse("policy.yaml", []byte("error_format: "+row.format))
		if err != nil {
			t.Fatal(err)
		}
		r := &request.Record{Event: audit.Event{RequestID: "id", Operation: row.operation}}
		r.SetAdmitter(&admission.Admission{Policy: func() *policy.Policy { return parsed }})

		c := requesttest.RequestFrom("192.0.2.1", r)
		request.WriteErrorResponse(c, request.Forbidden("No."))
		if body := string(c.Response.Body()); body != row.wantBody {
			t.Errorf("the %s error for %s is %s, want %s", row.format, row.operation, body, row.wantBody)
		}
		for _, name := range []string{"X-Request-Id", "Request-Id"} {
			if got := string(c.Response.Header.Peek(name)); got != row.wantID {
				t.Errorf("the error for %s has %s: %q, want %q", row.operation, name, got, row.wantID)
			}
		}
	}
}

func TestErrorResponse_KeepsRequestIDSetByAHook(t *testing.T) {
	c := requesttest.RequestFrom("192.0.2.1", &request.Record{Event: audit.Event{RequestID: "id", Operation: audit.Forward}})
	c.Response.Header.Set("X-Request-Id", "hook-7")
	request.WriteErrorResponse(c, request.Forbidden("No."))

	requesttest.WantIDs(t, &c.Response.Header, "hook-7", "id")
}
