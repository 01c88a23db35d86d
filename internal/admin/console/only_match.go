package console

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

// matches returns the number of things that a search has found. All events with the id count as one, because they share a page.
func (d *searchData) matches() int {
	f := &d.Found
	return len(f.Projects) + len(f.Keys.Rows) + len(f.Jobs.Rows) + min(1, len(f.Requests.Rows)) + len(d.Rows) + len(d.Done)
}

// mayLackLocks reports whether locks that should be on this page couldn't be read, or didn't fit.
func (d *searchData) mayLackLocks() bool {
	return d.Problem != nil || d.ListProblem != nil || d.Unread || d.More
}

// onlyMatch returns the path of the page of an exact match. It returns "" if anything else matches, or if a part of the
// search has failed, because the reader has to see that.
func (d *searchData) onlyMatch() string {
	f := &d.Found
	hasFailed := d.mayLackLocks() || cmp.Or(f.Keys.Problem, f.Jobs.Problem, f.Requests.Problem) != nil
	if d.Search == "" || hasFailed || d.matches() != 1 {
		return ""
	}

	locks := slices.Concat(d.Rows, d.Done)
	switch {
	case len(f.Projects) == 1 && strings.EqualFold(f.Projects[0].Name, d.Search):
		return display.ProjectPath(f.Projects[0].ID)
	case len(f.Jobs.Rows) == 1 && strings.EqualFold(f.Jobs.Rows[0].Name, d.Search):
		return display.JobPath(f.Jobs.Rows[0].In.ID, f.Jobs.Rows[0].Name)
	case len(locks) == 1 && locks[0].Key == d.Search:
		return lockPath(locks[0].Project.ID, locks[0].Key)
	case len(f.Requests.Rows) > 0:
		return requestsPath(f.Requests.Rows, d.Search)
	}
	return "" // the text is only a part of a name, or it's the id of a key, which has no page
}

// requestsPath returns the path of the page with these events. It has the id that has matched, and not the whole of a
// pasted error. It's "" if the text has the ids of different requests, or an id that a path can't carry.
func requestsPath(events []EventRow, text string) string {
	for _, id := range events[0].IDs() {
		lacksID := func(e EventRow) bool { return !requestid.Matches(id, e.IDs()...) }
		fitsPath := strings.Trim(id, ".") != "" && !strings.Contains(id, "/")
		if fitsPath && requestid.Matches(text, id) && !slices.ContainsFunc(events, lacksID) {
			return "/requests/" + url.PathEscape(id)
		}
	}
	return ""
}
