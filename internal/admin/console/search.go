package console

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware"
)

const (
	maxNamedProjects = 10
	parallelReads    = 64 // of a search in all projects
	searchTimeout    = 20 * time.Second
)

var errSlowSearch = errors.New("there wasn't enough time to search all of them")

// search serves the search field: an id opens its project or request, and any other text finds projects and locks.
func (c *Console) search(w http.ResponseWriter, r *http.Request) {
	ctx := r.Context()
	text := strings.TrimSpace(r.FormValue("q"))
	// The name of a lock can look like an id. With "from", or without the dashes, it's a search for locks.
	if id, err := uuid.Parse(text); err == nil && strings.Contains(text, "-") && !r.Form.Has("from") {
		http.Redirect(w, r, root(r)+c.pathOf(ctx, id), http.StatusSeeOther) //nolint:gosec // a path of ours with a UUID
		return
	}
	from, _ := strconv.Atoi(r.FormValue("from")) // 0 if it's invalid
	data := c.readLockList(ctx, text, from)
	data.Named = c.projectsNamed(text)
	c.render(w, r, http.StatusOK, "locks", data)
}

// pathOf returns the page about the project with this id, if there is one, or else about the request.
func (c *Console) pathOf(ctx context.Context, id uuid.UUID) string {
	if c.isProject(ctx, id) {
		return projectPath(id)
	}
	return "/requests/" + id.String()
}

// projectsNamed returns the first projects of the policy that match a text, those with exactly this name first.
func (c *Console) projectsNamed(text string) []Project {
	if text == "" {
		return nil
	}
	var exact, others []Project
	for _, id := range c.Policy().IDs() {
		switch project := c.named(id); {
		case strings.EqualFold(project.Name, text):
			exact = append(exact, project)
		case project.matches(text):
			others = append(others, project)
		}
	}
	all := slices.Concat(exact, others)
	return all[:min(len(all), maxNamedProjects)]
}

// findEverywhere returns the locks with exactly this name, in all projects that hold locks. After an error, it returns
// those that it has found.
func (c *Console) findEverywhere(ctx context.Context, key string, projects []uuid.UUID) ([]store.LockID, error) {
	if middleware.CheckKey(key) != nil {
		return nil, nil //nolint:nilerr // no lock can have this name
	}

	// Searches take turns, so that they leave the store to lock requests. A page that refreshes then finds the result cached.
	ctx, cancel := withPatience(ctx, searchTimeout)
	defer cancel()
	select {
	case c.searching <- struct{}{}:
		defer func() { <-c.searching }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}

	return c.exactLocks.get(key, func() ([]store.LockID, error) { return c.readEverywhere(ctx, key, projects) })
}

// readEverywhere reads a lock in each of the projects. It stops at the first error.
func (c *Console) readEverywhere(ctx context.Context, key string, projects []uuid.UUID) ([]store.LockID, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	held := make([]bool, len(projects))
	var all sync.WaitGroup
	for reader := range parallelReads {
		all.Go(func() {
			for i := reader; i < len(projects) && ctx.Err() == nil; i += parallelReads {
				var err error
				if held[i], err = c.isHeld(ctx, projects[i], key); err != nil {
					stop(err)
				}
			}
		})
	}
	all.Wait()

	var found []store.LockID
	for i, project := range projects {
		if held[i] {
			found = append(found, store.LockID{Project: project, Key: key})
		}
	}
	return found, context.Cause(ctx)
}

func (c *Console) isHeld(ctx context.Context, project uuid.UUID, key string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()

	d, err := c.ask(ctx, project, lockcore.Command{Op: lockcore.Read, Key: key})
	return d.Lease.Held(), err
}

// withPatience returns a context that is canceled after a time. Unlike a deadline, that doesn't count as a failure of
// the store.
func withPatience(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(limit, func() { cancel(errSlowSearch) })
	return ctx, func() {
		timer.Stop()
		cancel(nil)
	}
}
