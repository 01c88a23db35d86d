package auditlog

import (
	"cmp"
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
)

// LockEvents searches a project's lock events through a gateway's /audit endpoint.
type LockEvents struct {
	Admin *url.URL // URL of the admin listener; it may contain a password
}

// Find is an ownership.Source. Unlike a RemoteSearch, it reads only one page.
func (l LockEvents) Find(ctx context.Context, q audit.Query) (page audit.Page, isComplete bool, err error) {
	target := l.Admin.JoinPath("audit")
	target.RawQuery = lockParameters(q).Encode()
	entries, header, err := getPage(ctx, target)
	if err != nil {
		return page, false, err
	}

	page = q.Select(entries)
	page.Next, err = parseCursor(header.Get(headerCursor))
	isShared := !strings.HasSuffix(header.Get(headerCoverage), onlyMemory)
	return page, isShared && header.Get(headerIncomplete) == "", err
}

func lockParameters(q audit.Query) url.Values {
	var classes []string
	for _, class := range q.Classes {
		classes = append(classes, string(class))
	}

	parameters := url.Values{
		"project": {q.ProjectID},
		"lock":    {cmp.Or(q.LockKey, q.LockPrefix+"*")},
		"class":   {strings.Join(classes, ",")},
		"until":   {q.Until.UTC().Format(time.RFC3339Nano)},
		"limit":   {strconv.Itoa(q.Limit)},
	}
	if !q.Since.IsZero() {
		parameters.Set("since", q.Since.UTC().Format(time.RFC3339Nano))
	}
	if q.Status != 0 {
		parameters.Set("status", strconv.Itoa(q.Status))
	}
	if q.Operation != "" {
		parameters.Set("operation", q.Operation)
	}
	return parameters
}
