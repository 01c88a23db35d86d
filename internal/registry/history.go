package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// Change is a change as people see it. It has either an Entry or a Key, which is the new state.
type Change struct {
	Number    int64
	Time      time.Time
	RequestID string
	By        string
	Project   uuid.UUID
	Entry     *Entry
	Key       *Key
}

// MarshalJSON returns the change as the calls show it.
func (c Change) MarshalJSON() ([]byte, error) {
	all := map[string]any{"number": c.Number, "time": c.Time.UTC(), "request_id": c.RequestID, "by": c.By, "project_id": c.Project}
	if c.Key != nil {
		all["key_id"] = c.Key.ID
		all["state"] = c.Key
	} else {
		all["state"] = Project{c.Project, *c.Entry}
	}
	return json.Marshal(all)
}

// Changes reads up to limit changes from a number on, the oldest first. With uuid.Nil, it reads those of all projects.
func (r *Registry) Changes(ctx context.Context, project uuid.UUID, from int64, limit int) (page []Change, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.config.Timeout)
	defer cancel()

	err = r.storage.Read(ctx, changes.Query{Project: project, From: from, Limit: limit}, func(change changes.Change) error {
		d, err := decode(change)
		page = append(page, Change{
			Number: d.Number, Time: d.Time, RequestID: d.RequestID, By: d.By, Project: d.Project, Entry: d.entry, Key: d.key,
		})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("the registry can't be read: %w", err)
	}
	return page, nil
}

// PolicyAt returns the current file's policy, with the entry that each registered project had just before a time. That
// includes removed projects. It's for bills, so it lacks the revoked keys.
func (r *Registry) PolicyAt(ctx context.Context, t time.Time) (*policy.Policy, error) {
	if err := r.CatchUp(ctx); err != nil { // it notices a table that is empty because of a restore
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()

	past := newRegistry(nil, r.config)
	applyIfNew := func(change changes.Change) error {
		d, err := decode(change)
		if err == nil && past.state.projects[d.Project] == nil {
			past.state.apply(d)
		}
		return err
	}

	// The second read is for projects that were imported later. Their first entry is the one that they had in the file.
	err := r.storage.Read(ctx, changes.Query{NoKeys: true, Latest: true, Before: t}, applyIfNew)
	if err == nil {
		err = r.storage.Read(ctx, changes.Query{NoKeys: true, From: past.state.last.Number + 1}, applyIfNew)
	}
	if err != nil {
		return nil, fmt.Errorf("the registry can't be read: %w", err)
	}

	past.state.settle()
	return past.Policy(), nil
}
