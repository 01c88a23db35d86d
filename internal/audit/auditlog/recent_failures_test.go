package auditlog

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/policy"
)

// busy is a history that takes pageTime to return a page of forwarded requests. If the query limits the scan, a page
// covers at most pageSpan.
type busy struct {
	lossy
	pageTime, pageSpan time.Duration
}

func (h *busy) Find(ctx context.Context, q audit.Query) (audit.Page, error) {
	if !slices.Contains(q.Classes, audit.Forwarded) {
		return audit.Page{}, nil
	}
	time.Sleep(h.pageTime)

	end := q.Until
	if !q.Before.IsZero() {
		end = time.Unix(0, q.Before.UnixNano)
	}
	isCut := q.MaxScan > 0 && end.Add(-h.pageSpan).After(q.Since)
	if isCut {
		q.Since = end.Add(-h.pageSpan)
	}

	page, err := h.lossy.Find(ctx, q)
	if isCut && page.Next.IsZero() {
		page.Next = audit.Position{UnixNano: q.Since.UnixNano()}
	}
	return page, err
}

// failedRequests returns events for 503 responses, evenly spaced over the last ten minutes.
func failedRequests(route string, every time.Duration) (entries []*audit.Entry) {
	for ago := every; ago <= 10*time.Minute; ago += every {
		entries = append(entries, audit.NewEntry(audit.Event{
			RequestID: uuid.NewString(), Time: time.Now().Add(-ago), Operation: audit.Forward, Method: "GET", Path: route, Route: route, Status: 503,
		}))
	}
	return entries
}

func TestRecentFailures_ReportsTimeRangeActuallySearched(t *testing.T) {
	for name, c := range map[string]struct {
		every, pageTime, pageSpan time.Duration
		losses                    history.Losses
		want                      string
	}{
		"no limit":       {time.Second, 0, time.Hour, history.Losses{}, "5 minutes, 300 requests failed;"},
		"many events":    {time.Second, 0, 10 * time.Second, history.Losses{}, "50 seconds, 50 requests failed;"},
		"many failures":  {50 * time.Millisecond, 0, 100 * time.Second, history.Losses{}, "250 seconds, 5,000 requests failed;"},
		"a slow history": {time.Second, 400 * time.Millisecond, 10 * time.Second, history.Losses{}, "20 seconds, 20 requests failed;"},
		"dropped events": {time.Second, 0, time.Hour, history.Losses{Unreported: 3}, "5 minutes, at least 300 requests failed;"},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := &busy{pageTime: c.pageTime, pageSpan: c.pageSpan}
			h.entries = failedRequests("/a", c.every)
			h.losses = c.losses

			got, err := Search{Archive: newSharedArchive(t, h, io.Discard), Forwarded: configs.AuditErrors}.RecentFailures(t.Context())
			if err != nil || !strings.HasPrefix(got.Sentence, "In the last "+c.want) {
				t.Errorf("%s: got %+v and the error %v, want %+v", name, got, err, c.want)
			}
		})
	}
}

func TestRecentFailures_RespectsPolicyAndAuditSetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		routes, err := policy.Parse("policy.yaml", []byte("routes: {/a: {auth: required}, /poll: {auth: required, alarm: false}}"))
		if err != nil {
			t.Fatal(err)
		}
		archive := InMemory()
		for _, e := range slices.Concat(failedRequests("/a", 10*time.Second), failedRequests("/poll", time.Second)) {
			archive.Add(e)
		}

		for setting, want := range map[string]string{
			configs.AuditErrors: "In the last 5 minutes, 30 requests failed at this gateway; all of them were GET /a.",
			configs.AuditOff:    "",
			"":                  "",
		} {
			if got, err := (Search{Archive: archive, Policy: routes, Forwarded: setting}).RecentFailures(t.Context()); err != nil || got.Sentence != want {
				t.Errorf("with the setting %q: got %+v and the error %v, want %+v", setting, got, err, want)
			}
		}
	})
}
