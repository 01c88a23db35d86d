package auditlog

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/issuedkey"
	"github.com/project-locks/gateway/internal/setup/input"
)

const (
	maxPage     = 10_000 // maximum number of events in one response; also the default for a request id
	defaultPage = 100
	maxScan     = 100_000 // maximum number of events that one search reads
)

// Filters are the parameters of /audit that choose events.
var Filters = []string{"request_id", "proxy_request_id", "project", "lock", "user", "key", "status", "path", "since", "until"}

// Parameters are all parameters of /audit.
var Parameters = append([]string{"limit", "cursor"}, Filters...)

// ParseQuery reads the parameters of /audit. The policy has the names of projects.
func ParseQuery(values url.Values, names *policy.Policy) (audit.Query, error) {
	q := audit.Query{Limit: defaultPage, MaxScan: maxScan}
	if values.Has("request_id") {
		q.Limit = maxPage
	}

	now := time.Now()
	parseTime := func(text string) (time.Time, error) { return input.ParseTime(text, now) }
	var lock lockFilter
	err := cmp.Or(
		read(values, "request_id", &q.RequestID, parseID),
		read(values, "proxy_request_id", &q.ProxyRequestID, parseText),
		readProject(values, &q.ProjectID, names),
		read(values, "lock", &lock, parseLock),
		read(values, "user", &q.UserID, parseText),
		read(values, "key", &q.KeyID, parseKeyID),
		read(values, "status", &q.Status, parseStatus),
		read(values, "path", &q.PathPrefix, parsePath),
		read(values, "since", &q.Since, parseTime),
		read(values, "until", &q.Until, parseTime),
		read(values, "limit", &q.Limit, parseLimit),
		read(values, "cursor", &q.Before, parseCursor),
	)
	q.LockKey = lock.key
	q.LockPrefix = lock.prefix

	switch {
	case err != nil:
		return q, err
	case values.Has("lock") && q.ProjectID == "":
		return q, errors.New("lock needs a project, because each project has its own locks")
	case !q.Until.IsZero() && !q.Since.Before(q.Until):
		return q, errors.New("until must be later than since; it isn't included, so for one day, give the next day")
	case !slices.ContainsFunc(Filters, values.Has):
		return q, errors.New("it needs at least one of " + strings.Join(Filters, ", "))
	}
	return q, nil
}

// read parses a parameter into a field, if it's given. The error of parse must complete the sentence "NAME must be ...".
func read[T any](values url.Values, name string, field *T, parse func(string) (T, error)) (err error) {
	if !values.Has(name) {
		return nil
	}
	if *field, err = parse(values.Get(name)); err != nil {
		return fmt.Errorf("%s must be %w", name, err)
	}
	return nil
}

func readProject(values url.Values, field *string, names *policy.Policy) error {
	if !values.Has("project") {
		return nil
	}
	id, err := adminapi.Project(names, values.Get("project"))
	*field = id.String()
	return err
}

func parseID(text string) (string, error) {
	id, err := uuid.Parse(text)
	if err != nil || !strings.EqualFold(id.String(), text) {
		return "", errors.New("one UUID in its 36-character form; a project has a filter of its own, " +
			"and for a load balancer's id, use --proxy-request-id (proxy_request_id in a URL)")
	}
	return id.String(), nil
}

func parseText(text string) (string, error) {
	if text == "" || strings.HasSuffix(text, "*") {
		return "", errors.New("a whole value, without *")
	}
	return text, nil
}

// parseKeyID refuses a whole key in place of its id. The key is a secret, and searching for it would find
// nothing.
func parseKeyID(text string) (string, error) {
	isSigned := strings.Contains(text, "eyJ") && strings.Count(text, ".") == 2
	if isSigned || issuedkey.Pattern.MatchString(text) {
		return "", errors.New("the id of a key, not the key itself; gateway key inspect shows the id")
	}
	return parseText(text)
}

// lockFilter is the name of a lock, or the start of one.
type lockFilter struct{ key, prefix string }

func parseLock(text string) (lockFilter, error) {
	start, isPrefix := strings.CutSuffix(text, "*")
	switch {
	case start == "" || strings.ContainsAny(start, "*?[,"):
		return lockFilter{}, errors.New("the name of one lock, or the start of a name and *, like report:*")
	case isPrefix:
		return lockFilter{prefix: start}, nil
	}
	return lockFilter{key: text}, nil
}

var statusForm = regexp.MustCompile(`^[1-5](\d\d|xx)$`)

func parseStatus(text string) (int, error) {
	text = strings.ToLower(text)
	if !statusForm.MatchString(text) {
		return 0, errors.New("one status like 429, or a class like 5xx")
	}
	return strconv.Atoi(strings.TrimSuffix(text, "xx"))
}

func parsePath(text string) (string, error) {
	start := strings.TrimSuffix(text, "*")
	switch {
	case !strings.HasPrefix(start, "/") || strings.ContainsAny(start, "*?#"):
		return "", errors.New("the start of a path, like /orders, without a host, a query or a pattern")
	case strings.HasPrefix(start+"/", "/locks/"):
		return "", errors.New("the path of a forwarded request; for lock requests, give the project and the lock")
	}
	return start, nil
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
		return p, errors.New("the value of the header " + headerCursor)
	}
	return p, nil
}
