package console

import (
	"net/url"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// matches returns the number of search results. All matching events count as one result because they share a page.
func (d *searchData) matches() int {
	f := &d.Found
	return len(f.Projects) + len(f.Keys.Rows) + len(f.Jobs.Rows) + min(1, len(f.Requests.Rows)) + len(d.Rows) + len(d.Done)
}

// mayLackLocks reports whether locks may be missing from the page because they couldn't be read or didn't fit.
func (d *searchData) mayLackLocks() bool {
	return d.Problem != nil || d.ListProblem != nil || d.Unread || d.More
}

// unsearched lists the sources that couldn't be read. It returns "" if all of them were searched.
func (d *searchData) unsearched() string {
	var names []string
	if d.Found.Keys.Problem != nil {
		names = append(names, "keys")
	}
	if d.Found.Jobs.Problem != nil {
		names = append(names, "jobs")
	}

	if d.Problem != nil {
		names = append(names, "held locks")
	} else if d.Unread || d.ListProblem != nil {
		names = append(names, "some projects' locks")
	}

	if d.Found.Requests.Problem != nil {
		names = append(names, "recorded requests")
	}
	return english.WordSeries(names, "or")
}

// onlyMatch returns the path to redirect to if the only search result is an exact match. It returns "" if there are
// other results or part of the search failed, because a redirect would hide that from the user.
func (d *searchData) onlyMatch() string {
	f := &d.Found
	locks := slices.Concat(d.Rows, d.Done)
	matches := d.matches()
	if !slices.ContainsFunc(locks, d.matchesCase) { // these locks are only suggestions
		matches -= len(locks)
		locks = nil
	}

	isIncomplete := d.More || d.unsearched() != ""
	if d.Search == "" || isIncomplete || matches != 1 {
		return ""
	}

	switch {
	case len(f.Projects) == 1 && strings.EqualFold(f.Projects[0].Name, d.Search):
		return display.ProjectPath(f.Projects[0].ID)
	case len(f.Jobs.Rows) == 1 && strings.EqualFold(f.Jobs.Rows[0].Name, d.Search):
		return display.JobPath(f.Jobs.Rows[0].InProject.ID, f.Jobs.Rows[0].Name)
	case len(locks) == 1 && locks[0].Key == d.Search:
		return lockPath(locks[0].Project.ID, locks[0].Key)
	case len(f.Requests.Rows) > 0:
		return requestsPath(f.Requests.Rows, d.Search)
	}
	return "" // a partial match, or a key id (keys don't have their own page)
}

// onlyLock returns the path of the held lock whose name is the search text, or "" unless exactly one project holds one.
func (d *searchData) onlyLock() string {
	locks := slices.DeleteFunc(slices.Concat(d.Rows, d.Done), func(row Row) bool { return mask.Name(row.Key) != mask.Name(d.Search) })
	if len(locks) != 1 || d.Unread || d.ListProblem != nil {
		return ""
	}
	return lockPath(locks[0].Project.ID, locks[0].Key)
}

// requestsPath returns the path of the request page that shows the given events. The search text may be an entire
// pasted error message, so the path contains only the matching id. The result is "" if the text contains the ids of
// different requests, or if the id can't be used in a path.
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
