package auditlog

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/audit/endpoint"
	"github.com/project-locks/gateway/internal/policy"
)

const (
	maxPage     = 10_000 // maximum number of events in one response; also the default for a request id
	defaultPage = 100
	maxScan     = 100_000 // maximum number of events that one search reads
)

// Filters lists the /audit parameters that select events.
var Filters = slices.Concat([]string{"id", "request_id", "proxy_request_id", "lock", "operation", "longer_than"}, TrafficFilters)

// TrafficFilters lists the filters accepted by a traffic report.
var TrafficFilters = []string{
	"project", "plan", "user", "key", "client", "status", "path", "route", "endpoint", "upstream", "slower_than", "since", "until",
}

// Parameters lists the console's search parameters. /audit also accepts "class", which is meant for programmatic use only.
var Parameters = append([]string{"limit", "cursor"}, Filters...)

// ParseQuery parses the /audit parameters, using the policy to resolve project names.
func ParseQuery(values url.Values, names *policy.Policy) (audit.Query, error) {
	q := audit.Query{Limit: defaultPage, MaxScan: maxScan}
	if values.Has("id") || values.Has("request_id") {
		q.Limit = maxPage
	}

	var lock lockFilter
	err := cmp.Or(
		read(values, "id", &q.ID, parseAnyID),
		read(values, "request_id", &q.RequestID, parseID),
		read(values, "proxy_request_id", &q.ProxyRequestID, parseText),
		readProject(values, &q.ProjectID, names),
		read(values, "lock", &lock, parseLock),
		read(values, "user", &q.UserID, parseText),
		read(values, "key", &q.KeyID, parseKeyID),
		read(values, "status", &q.Status, parseStatus),
		read(values, "path", &q.PathPrefix, parsePath),
		read(values, "operation", &q.Operation, parseOperation),
		read(values, "route", &q.Route, parseRoute),
		read(values, "endpoint", &q.Endpoint, endpoint.ParseName),
		read(values, "plan", &q.Plan, parseText),
		read(values, "client", &q.Client, parseClient),
		read(values, "upstream", &q.Upstream, parseUpstream),
		read(values, "slower_than", &q.SlowerThan, parseDuration),
		read(values, "longer_than", &q.LongerThan, parseDuration),
		read(values, "class", &q.Classes, parseClasses),
		readTimes(values, time.Now(), &q.Since, &q.Until),
		read(values, "limit", &q.Limit, parseLimit),
		read(values, "cursor", &q.Before, parseCursor),
	)
	q.LockKey = lock.key
	q.LockPrefix = lock.prefix
	if len(q.Classes) == 0 && isOnlyForwarded(q) { // lets the history skip lock events
		q.Classes = []audit.Class{audit.Forwarded}
	}

	switch {
	case err != nil:
		return q, err
	case values.Has("lock") && q.ProjectID == "":
		return q, errors.New("the 'lock' filter also requires 'project', because each project has its own locks")
	case !q.Until.IsZero() && !q.Since.Before(q.Until):
		return q, errors.New("'until' must be later than 'since'; to search a single day, set 'until' to the following day")
	case !slices.ContainsFunc(Filters, values.Has) && !values.Has("class"):
		return q, errors.New("specify at least one of these filters: " + strings.Join(Filters, ", "))
	}
	return q, nil
}

// isOnlyForwarded reports whether q applies only to events in the Forwarded class.
func isOnlyForwarded(q audit.Query) bool {
	hasTarget := cmp.Or(q.PathPrefix, q.Route, q.Endpoint, q.Upstream) != ""
	hasMember := q.ProxyRequestID != "" || q.Plan != "" || q.LongerThan > 0
	hasOperation := q.Operation == audit.Forward || q.Operation == audit.Stream || q.Operation == audit.Registry
	return hasTarget || hasMember || hasOperation || slices.Equal(q.Classes, []audit.Class{audit.Forwarded})
}

// read parses the named parameter into field if it's present. Errors from parse must complete the sentence "NAME must be ...".
func read[T any](values url.Values, name string, field *T, parse func(string) (T, error)) (err error) {
	if !values.Has(name) {
		return nil
	}
	if *field, err = parse(values.Get(name)); err != nil {
		return fmt.Errorf("'%s' must be %w", name, err)
	}
	return nil
}

func readTimes(values url.Values, now time.Time, since, until *time.Time) error {
	err := read(values, "since", since, func(text string) (time.Time, error) { return parseTime(text, now, time.Time{}) })
	if err != nil {
		return err
	}
	return read(values, "until", until, func(text string) (time.Time, error) { return parseTime(text, now, *since) })
}

func readProject(values url.Values, field *string, names *policy.Policy) error {
	if !values.Has("project") {
		return nil
	}
	id, err := adminapi.Project(names, values.Get("project"))
	*field = id.String()
	return err
}

func parseLimit(text string) (int, error) {
	limit, err := strconv.Atoi(text)
	if err != nil || limit < 1 || limit > maxPage {
		return 0, fmt.Errorf("a number from 1 to %d", maxPage)
	}
	return limit, nil
}

// FormatCursor returns the cursor parameter that asks for the events before a position.
func FormatCursor(p audit.Position) string { return fmt.Sprintf("%x.%x", p.UnixNano, p.Checksum) }

func parseCursor(text string) (p audit.Position, err error) {
	if text == "" {
		return p, nil
	}
	if _, err := fmt.Sscanf(text, "%x.%x", &p.UnixNano, &p.Checksum); err != nil || FormatCursor(p) != text {
		return p, errors.New("the value of the " + headerCursor + " header")
	}
	return p, nil
}
