package manager

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"path"
	"time"

	"github.com/google/uuid"
)

const pageSize = "1000"

// Change is the new state of one project or key.
type Change struct {
	Number  int64     `json:"number"`
	Time    time.Time `json:"time"`
	By      string    `json:"by"`
	Project uuid.UUID `json:"project_id"`
	KeyID   string    `json:"key_id"` // empty for a change to the project itself
	State   Members   `json:"state"`

	Members Members `json:"-"` // all raw JSON fields
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *Change) UnmarshalJSON(data []byte) error {
	type fields Change
	return decodeTwice(data, (*fields)(c), &c.Members)
}

func (c *Change) isValid() bool { return c.Number > 0 && c.State != nil }

// Projects calls visit with each page of the registered projects.
func (c *Client) Projects(ctx context.Context, visit func([]Project) error) error {
	return pages(ctx, c, "/projects", url.Values{}, visit)
}

// Keys calls visit with each page of a project's keys.
func (c *Client) Keys(ctx context.Context, project uuid.UUID, visit func([]Key) error) error {
	return pages(ctx, c, projectPath(project)+"/keys", url.Values{}, visit)
}

// Changes calls visit with each page of a project's changes, oldest first. Pass uuid.Nil for all projects.
func (c *Client) Changes(ctx context.Context, project uuid.UUID, visit func([]Change) error) error {
	query := url.Values{}
	if project != uuid.Nil {
		query.Set("project", project.String())
	}
	return pages(ctx, c, "/changes", query, visit)
}

// States iterates over the changes to all projects, oldest first, and passes each resulting state to the project or key callback.
func (c *Client) States(ctx context.Context, project func(*Project), key func(*Key)) error {
	return pages(ctx, c, "/changes", url.Values{}, func(page []state) error {
		for _, s := range page {
			if s.key != nil {
				key(s.key)
			} else {
				project(s.project)
			}
		}
		return nil
	})
}

// state is the result of a change: either a project or a key.
type state struct {
	project *Project
	key     *Key
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *state) UnmarshalJSON(data []byte) error {
	var change struct {
		KeyID string          `json:"key_id"`
		State json.RawMessage `json:"state"`
	}
	if err := json.Unmarshal(data, &change); err != nil {
		return err
	}

	if change.KeyID != "" {
		return json.Unmarshal(change.State, &s.key)
	}
	return json.Unmarshal(change.State, &s.project)
}

func (s *state) isValid() bool {
	return (s.key != nil && s.key.isValid()) || (s.project != nil && s.project.isValid())
}

// entry is the type constraint for pointers to list entries.
type entry[T any] interface {
	*T
	isValid() bool
}

func pages[T any, P entry[T]](ctx context.Context, c *Client, list string, query url.Values, visit func([]T) error) error {
	query.Set("limit", pageSize)
	for {
		entries, next, err := page[T, P](ctx, c, list, query)
		if err != nil {
			return err
		}
		if err := visit(entries); err != nil || next == "" {
			return err
		}

		if next == query.Get("cursor") {
			return errors.New("the list doesn't advance to its next page: check that the balancer forwards the query string")
		}
		query.Set("cursor", next)
	}
}

// page returns one page of a list and the cursor for the next page. The response field that holds the entries is named
// after the last path segment, such as "keys" for /projects/ID/keys.
func page[T any, P entry[T]](ctx context.Context, c *Client, list string, query url.Values) (entries []T, next string, err error) {
	var members Members
	err = c.do(ctx, call{http.MethodGet, list + "?" + query.Encode(), nil, &members, func() bool {
		if json.Unmarshal(members[path.Base(list)], &entries) != nil || json.Unmarshal(members["next_cursor"], &next) != nil {
			return false
		}
		for i := range entries {
			if !P(&entries[i]).isValid() {
				return false
			}
		}
		return true
	}})
	return entries, next, err
}
