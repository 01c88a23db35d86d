package auditlog

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
)

// The /audit response body is a plain array of events, so metadata goes in headers.
const (
	headerCursor     = "X-Audit-Next-Cursor" // cursor for the next page, which has older events
	headerCoverage   = "X-Audit-Coverage"    // Coverage.String; only on the last page
	headerDropped    = "X-Audit-Dropped"     // Coverage.Dropped; only on the last page
	headerReach      = "X-Audit-Reach"       // Coverage.ReachFor; only on the last page, and only if the query goes further back
	headerExpired    = "X-Audit-Expired"     // Coverage.ExpiredFor; only on the last page
	headerOmitted    = "X-Audit-Omitted"     // see Search.Omitted
	headerIncomplete = "X-Audit-Incomplete"  // why events may be missing
	headerLockForms  = "X-Audit-Lock-Forms"  // "both" if the search covered the lock's real and masked names
)

const searchTimeout = 5 * time.Second

// Search serves GET /audit, which returns the most recent matching events in chronological order.
type Search struct {
	Archive   *Archive
	Policy    *policy.Policy // resolves project names
	Forwarded string         // GATEWAY_AUDIT_FORWARDED; empty if nothing is forwarded
	IsStrict  bool           // GATEWAY_AUDIT_STRICT

	PendingFloods func() []*audit.Entry // see [Log.PendingFloods]; may be nil
}

// ServeHTTP serves a [Search] without a policy.
func (a *Archive) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	Search{Archive: a}.ServeHTTP(w, r)
}

// ServeHTTP implements http.Handler.
func (s Search) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	q, err := s.parse(r)
	if err != nil {
		adminapi.RefuseQuery(w, err)
		return
	}

	ctx, cancel := context.WithTimeout(r.Context(), searchTimeout)
	defer cancel()
	page, err := s.Archive.Find(ctx, q)
	if err == nil {
		err = s.describe(ctx, q, page, w.Header())
	}
	if err != nil {
		if cmp.Or(q.ID, q.RequestID) == "" || len(page.Entries) == 0 {
			adminapi.Refuse(w, http.StatusServiceUnavailable, "history_unavailable", "The search failed: "+err.Error()+". Try again, or search the audit log.")
			return
		}
		// The history is unavailable, but the request was found in this gateway's memory.
		w.Header().Set(headerIncomplete, err.Error())
	}

	lines := make([][]byte, len(page.Entries))
	for i, e := range page.Entries {
		lines[i] = e.Line
	}

	adminapi.SetHeaders(w)
	fmt.Fprintf(w, "[\n%s]\n", bytes.Join(lines, []byte(",")))
}

func (s Search) parse(r *http.Request) (audit.Query, error) {
	values, err := adminapi.ParseQuery(r.URL.RawQuery, append([]string{"class"}, Parameters...)...)
	if err != nil {
		return audit.Query{}, err
	}
	return ParseQuery(values, s.Policy)
}

// describe sets the headers that say which events are missing from a page, and where the next page starts.
func (s Search) describe(ctx context.Context, q audit.Query, page audit.Page, header http.Header) error {
	omitted := s.Omitted(q, page)
	if IsForOneRequest(q) && len(page.Entries) == 0 {
		flood, err := s.LatestFlood(ctx)
		if err != nil {
			return err
		}
		if flood != "" {
			omitted = append(omitted, flood)
		}
	}
	if len(omitted) > 0 {
		header.Set(headerOmitted, strings.Join(omitted, " "))
	}

	if hasTwoLockForms(q) {
		header.Set(headerLockForms, "both")
	}

	coverage, err := s.Archive.Coverage(ctx)
	if err != nil {
		return err
	}
	if why := coverage.Incomplete(q, page); why != "" {
		header.Set(headerIncomplete, why)
	}

	if !page.Next.IsZero() {
		header.Set(headerCursor, FormatCursor(page.Next))
		return nil
	}

	header.Set(headerCoverage, coverage.String())
	header.Set(headerDropped, strconv.FormatInt(coverage.Dropped, 10))
	if reach := coverage.ReachFor(q); q.Since.Before(reach) && cmp.Or(q.ID, q.RequestID) == "" {
		header.Set(headerReach, reach.UTC().Format(time.RFC3339))
	}
	if expired := coverage.ExpiredFor(q); !expired.IsZero() {
		header.Set(headerExpired, expired.UTC().Format(time.RFC3339))
	}
	return nil
}

func hasTwoLockForms(q audit.Query) bool { return mask.HasTwoForms(cmp.Or(q.LockKey, q.LockPrefix)) }
