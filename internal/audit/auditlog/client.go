package auditlog

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
)

// clientPage is the maximum number of events that a RemoteSearch fetches per request.
const clientPage = 5000

// RemoteSearch is a search request for a gateway's /audit endpoint.
type RemoteSearch struct {
	Admin   *url.URL   // URL of the admin listener; it may contain a password
	Filters url.Values // query parameters, named as in [Filters]
	Limit   int        // maximum number of events
}

// SearchSummary summarizes the result of a RemoteSearch, including which events may be missing.
type SearchSummary struct {
	Events     int       // number of events found
	More       bool      // older events exist, or the search stopped early
	ReadBackTo time.Time // how far back the search got; valid only if More is set
	Coverage   string    // description of how far back the history goes; empty if More is set
	Short      bool      // events were dropped, or the history doesn't go back far enough
	Expired    time.Time // events before this time have aged out; zero if that doesn't affect the search
	Omitted    string    // kinds of requests that aren't recorded
	Incomplete string    // why events may be missing
}

// Check returns an error if a gateway would refuse the filters. It can't check project names, which only the gateway knows.
func (search RemoteSearch) Check() error {
	_, err := search.Query()
	return err
}

// Query parses the filters, except the project: only a gateway can resolve a project's name.
func (search RemoteSearch) Query() (audit.Query, error) {
	filters := maps.Clone(search.Filters)
	if filters.Has("project") {
		filters.Set("project", uuid.Nil.String()) // placeholder, since the lock filter requires a project
	}
	query, err := ParseQuery(filters, nil)
	query.ProjectID = ""
	return query, err
}

// Run performs the search, calling found with each page of events and the summary so far. Pages arrive newest first, but the
// events within a page are oldest first.
func (search RemoteSearch) Run(ctx context.Context, found func([]*audit.Entry, SearchSummary) error) (s SearchSummary, err error) {
	query, err := search.Query()
	if err != nil {
		return s, err
	}

	parameters := maps.Clone(search.Filters)
	for name, t := range map[string]time.Time{"since": query.Since, "until": query.Until} {
		if parameters.Has(name) {
			parameters.Set(name, t.UTC().Format(time.RFC3339Nano)) // a relative time like "2h" would shift between pages
		}
	}

	target := search.Admin.JoinPath("audit")
	for {
		parameters.Set("limit", strconv.Itoa(min(search.Limit-s.Events, clientPage)))
		target.RawQuery = parameters.Encode()
		entries, header, err := getPage(ctx, target)
		if err != nil {
			return s, err
		}

		s = readSummary(header, s.Events+len(entries))
		if err := found(entries, s); err != nil {
			return s, err
		}

		if s.Incomplete != "" && s.Coverage == "" && !s.More { // the gateway couldn't read the history
			return s, fmt.Errorf("attempts at other gateways may be missing: %s", s.Incomplete)
		}
		if !s.More || s.Events >= search.Limit {
			return s, nil
		}

		parameters.Set("cursor", header.Get(headerCursor))
	}
}

func readSummary(header http.Header, events int) SearchSummary {
	next, _ := parseCursor(header.Get(headerCursor))                  // the gateway refuses an invalid cursor on the next request
	dropped, _ := strconv.Atoi(header.Get(headerDropped))             // 0 if it's missing
	expired, _ := time.Parse(time.RFC3339, header.Get(headerExpired)) // zero if it's missing
	return SearchSummary{
		Expired:    expired,
		Events:     events,
		More:       header.Get(headerCursor) != "",
		ReadBackTo: time.Unix(0, next.UnixNano),
		Coverage:   header.Get(headerCoverage),
		Short:      dropped > 0 || header.Get(headerReach) != "",
		Omitted:    header.Get(headerOmitted),
		Incomplete: header.Get(headerIncomplete),
	}
}

func getPage(ctx context.Context, target *url.URL) ([]*audit.Entry, http.Header, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*searchTimeout)
	defer cancel()

	var lines []json.RawMessage
	header, err := adminapi.Get(ctx, target, &lines)
	if err != nil {
		return nil, nil, err
	}

	entries := make([]*audit.Entry, len(lines))
	for i, line := range lines {
		if entries[i], err = audit.ParseEntry(append(line, '\n')); err != nil {
			return nil, nil, err
		}
	}
	return entries, header, nil
}
