package middleware

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/registry"
)

const defaultRegistryPage = 50

var errCursor = Invalid("The cursor is invalid: send the next_cursor of the page before, or none for the first page.")

func (call *registryCall) listProjects() (any, error) {
	limit, cursor, err := call.page()
	if err != nil {
		return nil, err
	}

	var after uuid.UUID
	if cursor != "" {
		if after, err = uuid.Parse(cursor); err != nil {
			return nil, errCursor
		}
	}

	var projects []registry.Project
	switch {
	case !call.query.Has("name"):
		projects = call.registry().Projects(after, limit+1)
	case cursor != "":
		return nil, errCursor // a search by name has only one page
	default:
		if project, found := call.registry().Named(call.query.Get("name")); found {
			projects = append(projects, project)
		}
	}
	return pageOf("projects", projects, limit, func(p registry.Project) string { return p.ID.String() }), nil
}

func (call *registryCall) listKeys() (any, error) {
	limit, after, err := call.page()
	if err != nil {
		return nil, err
	}
	if _, err := call.registry().Project(call.project); err != nil {
		return nil, err
	}

	keys := slices.DeleteFunc(call.registry().Keys(call.project), func(k registry.Key) bool { return k.ID <= after })
	return pageOf("keys", keys, limit, func(k registry.Key) string { return k.ID }), nil
}

func (call *registryCall) listChanges() (any, error) {
	limit, cursor, err := call.page()
	if err != nil {
		return nil, err
	}

	var after uint64
	if cursor != "" {
		if after, err = strconv.ParseUint(cursor, 10, 62); err != nil {
			return nil, errCursor
		}
	}

	var project uuid.UUID
	if call.query.Has("project") {
		if project, err = parseProjectID("The parameter project", call.query.Get("project")); err != nil {
			return nil, err
		}
	}

	found, err := call.registry().Changes(call.ctx, project, int64(after)+1, limit+1)
	if err != nil {
		return nil, unread(err)
	}
	return pageOf("changes", found, limit, func(c registry.Change) string { return strconv.FormatInt(c.Number, 10) }), nil
}

// page returns the parameters that all lists have. The cursor is decoded: it names the last item of the page before.
func (call *registryCall) page() (limit int, cursor string, err error) {
	limit = defaultRegistryPage
	if text := call.query.Get("limit"); text != "" {
		if limit, err = strconv.Atoi(text); err != nil || limit < 1 || limit > MaxPage {
			return 0, "", Invalid(fmt.Sprintf("The limit must be from 1 to %d.", MaxPage))
		}
	}

	decoded, err := base64.RawURLEncoding.DecodeString(call.query.Get("cursor"))
	if err != nil {
		return 0, "", errCursor
	}
	return limit, string(decoded), nil
}

// pageOf returns the body of a list, with the first limit items. If there are more, it has a cursor.
func pageOf[T any](name string, items []T, limit int, idOf func(T) string) map[string]any {
	cursor := ""
	if len(items) > limit {
		items = items[:limit]
		cursor = base64.RawURLEncoding.EncodeToString([]byte(idOf(items[limit-1])))
	}
	return map[string]any{name: append([]T{}, items...), "next_cursor": cursor}
}
