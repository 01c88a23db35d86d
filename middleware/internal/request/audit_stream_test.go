package request

import (
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/testkit"
)

// endedStreams holds what an Audit recorded for a number of identical streams.
type endedStreams struct {
	log     testkit.Log
	history []*audit.Entry
}

// endStreams audits count copies of a request and the end of each one's stream. Each is charged credits when it ends.
func endStreams(t *testing.T, setting string, count int, like *Record, end streamend.End, credits int64) *endedStreams {
	got := &endedStreams{}
	a := NewAudit(&got.log, AuditConfig{Forwarded: setting, Keep: func(e *audit.Entry) { got.history = append(got.history, e) }})
	for range count {
		r := *like
		r.Operation = audit.Forward
		r.Client = "203.0.113.7"
		r.Audit = a
		c := &fasthttp.RequestCtx{}
		SetRecord(c, &r)

		a.Write(c, &r)
		r.Account.Billed = credits
		r.ReportStream(c, &end)
	}

	if err := a.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	return got
}

var streamingCustomer = Caller{Principal: auth.Principal{Kind: auth.ServiceRole}}

func TestEndEvent_HasSameDestinationAsTheRequestEvent(t *testing.T) {
	const sent = 2 * CappedLines
	const some = CappedLines + 1 // the cap, plus the summary line
	var (
		success = &Record{Event: audit.Event{Status: 200}, Caller: streamingCustomer}
		fenced  = &Record{Event: audit.Event{Status: 200}, Caller: streamingCustomer, Has: Headers{Fence: true}}
		begun   = &Record{Event: audit.Event{Status: 200}, Caller: streamingCustomer, firstLine: firstLine{audit: &Audit{}}}
		refused = &Record{Event: audit.Event{Status: 404}, Caller: streamingCustomer}

		byAPI       = streamend.End{By: "api", Total: time.Second, IsComplete: true}
		byClient    = streamend.End{By: "client", Total: time.Millisecond}
		byPolicy    = streamend.End{By: "policy", Total: time.Second, Reason: "key revoked"}
		stopped     = streamend.End{By: "shutdown", Total: time.Second}
		interrupted = streamend.End{By: "api", Total: time.Second, Interrupted: true}
		cutOff      = streamend.End{By: "shutdown", Total: time.Second, Interrupted: true}
	)
	for name, c := range map[string]struct {
		setting        string
		record         *Record
		end            streamend.End
		credits        int64
		logged, stored int
	}{
		"all":                                {configs.AuditAll, success, byAPI, 0, sent, sent},
		"all, cut off immediately":           {configs.AuditAll, success, byClient, 0, sent, sent},
		"all, by the policy":                 {configs.AuditAll, success, byPolicy, 0, sent, sent},
		"all, without a credential":          {configs.AuditAll, &Record{Event: audit.Event{Status: 200}}, byAPI, 0, sent, CappedLines},
		"all, interrupted":                   {configs.AuditAll, success, interrupted, 0, some, some},
		"all, interrupted with a cost":       {configs.AuditAll, success, interrupted, 5, sent, sent},
		"all, cut off by a shutdown":         {configs.AuditAll, success, cutOff, 0, sent, sent},
		"errors":                             {configs.AuditErrors, success, byClient, 5, 0, 0},
		"errors, fenced":                     {configs.AuditErrors, fenced, byPolicy, 0, sent, sent},
		"errors, a flood of the API's 404":   {configs.AuditErrors, refused, byAPI, 0, sent, CappedLines},
		"errors, by the policy":              {configs.AuditErrors, success, byPolicy, 0, some, some},
		"errors, by a shutdown":              {configs.AuditErrors, success, stopped, 0, some, some},
		"strict":                             {configs.AuditErrors, begun, byAPI, 0, sent, 0},
		"strict, by the policy":              {configs.AuditErrors, begun, byPolicy, 0, sent, some},
		"strict, interrupted with a cost":    {configs.AuditErrors, begun, interrupted, 5, sent, some},
		"the default setting, by a shutdown": {"", success, stopped, 0, sent, sent},
		"off":                                {configs.AuditOff, success, byPolicy, 0, 0, 0},
	} {
		got := endStreams(t, c.setting, sent, c.record, c.end, c.credits)
		field := `"ended_by":"` + c.end.By + `"`

		stored := 0
		for _, e := range got.history {
			stored += strings.Count(string(e.Line), field)
		}
		if logged := got.log.Count(field); logged != c.logged || stored != c.stored {
			t.Errorf("%s: of %d streams, the log has %d end events and the history %d; want %d and %d", name, sent, logged, stored, c.logged, c.stored)
		}
	}
}

func TestEndEvent_HasEndedByOnlyForStreams(t *testing.T) {
	const headers = time.Second
	record := &Record{Event: audit.Event{Status: 200}, Caller: streamingCustomer, Duration: headers}
	for name, c := range map[string]struct {
		total         time.Duration
		sent, credits int64
		want          string // suffix of the end event, or empty if there should be none
	}{
		"a short body":             {headers + 99*time.Millisecond, 1<<20 - 1, 0, ""},
		"a slow body":              {headers + 100*time.Millisecond, 1, 0, `"ended_by":"api","total_ms":1100,"bytes_sent":1}`},
		"a large body":             {headers, 1 << 20, 0, `"ended_by":"api","total_ms":1000,"bytes_sent":1048576}`},
		"a short body with a cost": {headers, 1, 5, `"credits":5,"status":200,"client":"203.0.113.7","total_ms":1000,"bytes_sent":1}`},
	} {
		end := streamend.End{By: "api", Total: c.total, Sent: c.sent, IsComplete: true}
		got := ""
		for _, e := range endStreams(t, configs.AuditAll, 1, record, end, c.credits).history[1:] {
			got += strings.TrimSpace(string(e.Line))
		}
		if !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s has the end event %q, want one that ends with %q", name, got, c.want)
		}
	}
}

func TestEndEvent_IsDatedAtStreamEndAndOmitsRequestMeasurements(t *testing.T) {
	before := time.Now()
	record := &Record{
		Event:  audit.Event{Status: 200, Time: before.Add(-3 * time.Hour), QuotaUsed: 1, QuotaLimit: 9, LockKey: "job", FencingToken: 7},
		Caller: streamingCustomer, Duration: time.Second, UpstreamTime: time.Second,
	}
	e := endStreams(t, configs.AuditAll, 1, record, streamend.End{By: "client", Total: 3 * time.Hour}, 0).history[1]

	if e.End().Before(before) || e.End().After(time.Now()) {
		t.Errorf("the history dates the end of a three-hour stream at %s, want %s", e.End(), before)
	}
	for _, field := range []string{"duration_ms", "upstream_ms", "quota_", "lock_key", "fencing_token"} {
		if strings.Contains(string(e.Line), field) {
			t.Errorf("the end event %s repeats %s", e.Line, field)
		}
	}
}
