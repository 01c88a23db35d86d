package historytest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
)

// forwardedEntries returns n typical forwarded requests, each with up to three extra IDs.
func forwardedEntries(n, furtherIDs int) []*audit.Entry {
	entries := make([]*audit.Entry, n)
	for i := range entries {
		random := int64(uuid.New().ID())
		e := audit.Event{
			RequestID: uuid.NewString(), Time: time.Now().UTC(), ProjectID: Project, KeyID: "key_2026_07", CredentialKind: "service_role",
			Operation: audit.Forward, Method: "GET", Path: fmt.Sprint("/orders/", random%100_000), Route: "/orders", Upstream: "10.0.0.9:3000",
			Status: 200, QuotaUsed: random % 600, QuotaLimit: 600, DurationMS: float64(random%9973+200) / 1000, UpstreamMS: float64(random%9973) / 1000,
			Client: "203.0.113.7", Gateway: "gateway-7d9f8-1", Plan: "pro", UserAgent: "python-requests/2.32.3",
		}
		for _, id := range []*string{&e.ClientRequestID, &e.UpstreamRequestID, &e.TraceID}[:furtherIDs] {
			*id = uuid.NewString()
		}
		e.TraceID = strings.ReplaceAll(e.TraceID, "-", "")
		entries[i] = audit.NewEntry(e)
	}
	return entries
}

// findsAnyID sets MaxScan so low that the oldest event can only be found through the index.
func findsAnyID(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{})
	e := forwardedEntries(1, 3)[0].Event
	e.Time = e.Time.Add(-time.Second)
	e.ProxyRequestID = "LB-7"
	want := []*audit.Entry{audit.NewEntry(e)}
	Append(t, h, want...)
	Append(t, h, forwardedEntries(300, 3)...)

	for _, id := range append(e.IDs(), "lb-7", strings.ReplaceAll(e.RequestID, "-", ""), "00-"+e.TraceID+"-00f067aa0ba902b7-01") {
		if got := Find(t, h, audit.Query{ID: id, MaxScan: 1}); !sameLines(got.Entries, want) || !got.Next.IsZero() {
			t.Errorf("the id %s finds %v, want only %s", id, got, want[0].Line)
		}
	}
}

// findsUnindexedID covers events written by 0.11.0, which recorded the load balancer's request ID but didn't index it.
func findsUnindexedID(t *testing.T, keeper audit.Keeper) {
	h := Open(t, keeper, audit.Retention{})
	e := Event(audit.Forwarded, time.Now().Add(-time.Hour))
	e.ProxyRequestID = uuid.NewString()
	old := audit.NewEntry(e)
	old.ProxyRequestID = ""
	Append(t, h, old)
	Append(t, h, forwardedEntries(600, 1)...)

	q := audit.Query{ID: strings.ToUpper(e.ProxyRequestID)}
	findsInShortPages(t, h, q, []*audit.Entry{audit.NewEntry(e)})

	copycat := Event(audit.Ownership, time.Now())
	copycat.RequestID = e.ProxyRequestID
	Append(t, h, audit.NewEntry(copycat))
	if got := Find(t, h, q).Entries; len(got) != 2 {
		t.Errorf("after another request has used the id as its own, it finds %v, want both", got)
	}
}
