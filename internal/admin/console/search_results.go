package console

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/records/keys"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// maxFound is the maximum number of search results shown in each category, such as projects, keys or jobs.
const maxFound = 10

// SearchResults holds all search results other than locks.
type SearchResults struct {
	Projects []foundProject
	Keys     KeyTable
	Jobs     jobsData
	Requests foundRequests
}

// foundProject is a project that matches a search. Several can have the same name if all but one were removed.
type foundProject struct {
	Project
	Removed bool
}

// foundRequests holds each project's latest events that match an id.
type foundRequests struct {
	Rows    []EventRow
	More    bool // true if the history may contain more matches
	Omitted OmittedRequests
	Problem error // why the history can't be read
}

// findByName returns the projects, API keys and jobs whose name or id contains the given text, ignoring case. It also
// looks up the text as a request id.
func (c *Console) findByName(ctx context.Context, text string) (found SearchResults) {
	if text == "" {
		return found
	}

	var reads sync.WaitGroup // in parallel, so that an unavailable store costs only one timeout
	reads.Go(func() { found.Keys = c.findKeys(ctx, text) })
	reads.Go(func() { found.Jobs = c.findJobs(ctx, text) })
	reads.Go(func() { found.Requests = c.findLatestRequests(ctx, text) })
	found.Projects = c.findProjects(text)
	reads.Wait()
	return found
}

func (c *Console) findLatestRequests(ctx context.Context, id string) foundRequests {
	found, err := c.requests.Get(id, func() (foundRequests, error) {
		data := c.findRequests(ctx, id, maxFound, quickScan)
		found := foundRequests{More: data.More, Omitted: data.Omitted}
		for _, project := range data.Projects {
			found.Rows = append(found.Rows, project.Events...)
			found.More = found.More || project.Count > maxFound
		}
		return found, data.History.Problem
	})

	found.Problem = err
	return found
}

// findProjects searches only the policy and the registry, since no other source has project names.
func (c *Console) findProjects(text string) []foundProject {
	var found []foundProject
	folded := spelling.Fold(text)
	current := c.Policy()
	listed := slices.DeleteFunc(current.IDs(), func(id uuid.UUID) bool { return current.Project(id).Removed }) // the file may list one too
	for _, id := range slices.Concat(listed, c.Registry.RemovedIDs()) {
		if project := c.projectByID(id); project.matches(folded) {
			found = append(found, foundProject{project, current.Project(id).Removed})
		}
	}

	exactMatchesFirst(found, text, func(p foundProject) string { return p.Name })
	return found[:min(len(found), maxFound)]
}

func (c *Console) findKeys(ctx context.Context, text string) KeyTable {
	list, err := c.allKeys(ctx)
	if err != nil {
		return KeyTable{Problem: err}
	}

	list.Rows = matching(list.Rows, text, func(row keys.Row) string { return row.KeyID })
	return c.keyTable(list, maxFound)
}

func (c *Console) findJobs(ctx context.Context, text string) jobsData {
	return c.readJobs(ctx, uuid.Nil, maxFound, func(all []jobs.Row) []jobs.Row {
		return matching(all, mask.Name(text), func(row jobs.Row) string { return mask.Name(row.Name) })
	})
}

// matching returns a new slice of the items whose name contains text, ignoring case. Exact matches come first.
func matching[T any](all []T, text string, nameOf func(T) string) (found []T) {
	lower := strings.ToLower(text)
	for _, item := range all {
		if strings.Contains(strings.ToLower(nameOf(item)), lower) {
			found = append(found, item)
		}
	}

	exactMatchesFirst(found, text, nameOf)
	return found
}

func exactMatchesFirst[T any](items []T, text string, nameOf func(T) string) {
	slices.SortStableFunc(items, func(a, b T) int {
		return compareBool(strings.EqualFold(nameOf(b), text), strings.EqualFold(nameOf(a), text))
	})
}
