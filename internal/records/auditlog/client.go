package auditlog

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
)

const clientPage = 5000 // events

// Question is a search at a gateway's /audit.
type Question struct {
	Admin   *url.URL   // of the admin listener; it may have a password
	Filters url.Values // parameters that are in [Filters]
	Limit   int        // number of events
}

// Answer says what the events of a Question lack.
type Answer struct {
	Events     int
	More       bool      // there are older events, or the search ended before it had read all
	ReadBackTo time.Time // with More: how far the search has got
	Coverage   string    // unless More
	Short      bool      // events were dropped, or the history doesn't reach as far back as the question
	Omitted    string    // kinds of requests that get no event
	Incomplete string    // why events may be missing
}

// Check returns an error if a gateway would refuse the filters. Only the gateway knows the names of projects.
func (q Question) Check() error {
	_, err := q.query()
	return err
}

// query returns the filters without the project.
func (q Question) query() (audit.Query, error) {
	filters := maps.Clone(q.Filters)
	if filters.Has("project") {
		filters.Set("project", uuid.Nil.String())
	}
	query, err := ParseQuery(filters, nil)
	query.ProjectID = ""
	return query, err
}

// Ask passes each page of events to found, with the answer so far. The latest page comes first, but each has its oldest
// event first.
func (q Question) Ask(ctx context.Context, found func([]*audit.Entry, Answer) error) (a Answer, err error) {
	query, err := q.query()
	if err != nil {
		return a, err
	}
	parameters := maps.Clone(q.Filters)
	for name, t := range map[string]time.Time{"since": query.Since, "until": query.Until} {
		if parameters.Has(name) {
			parameters.Set(name, t.UTC().Format(time.RFC3339Nano)) // "2h" would mean a later time for each page
		}
	}
	target := q.Admin.JoinPath("audit")
	for {
		parameters.Set("limit", strconv.Itoa(min(q.Limit-a.Events, clientPage)))
		target.RawQuery = parameters.Encode()
		entries, header, err := getPage(ctx, target)
		if err != nil {
			return a, err
		}
		// Older gateways ignore the filters that they don't know.
		entries = slices.DeleteFunc(entries, func(e *audit.Entry) bool { return !query.Matches(e) })
		a = readAnswer(header, a.Events+len(entries))
		if err := found(entries, a); err != nil {
			return a, err
		}
		if a.Incomplete != "" && a.Coverage == "" && !a.More { // the gateway couldn't read the history
			return a, fmt.Errorf("attempts at other gateways may be missing: %s", a.Incomplete)
		}
		if !a.More || a.Events >= q.Limit {
			return a, nil
		}
		parameters.Set("cursor", header.Get(headerCursor))
	}
}

func readAnswer(header http.Header, events int) Answer {
	next, _ := parseCursor(header.Get(headerCursor))      // the gateway checks it
	dropped, _ := strconv.Atoi(header.Get(headerDropped)) // 0 if it's missing
	return Answer{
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
