package usageapi

import (
	"bytes"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// listsIdle reports whether the response has rows for subscribers without usage. A bill needs them, because a plan may
// have a fixed fee.
func (q *Query) listsIdle() bool { return q.Month != "" && q.By == usage.ByProject }

// subscribersInFile returns the projects that get a plan from the policy file rather than from the registry.
func subscribersInFile(p *policy.Policy) []uuid.UUID {
	return slices.DeleteFunc(p.IDs(), func(id uuid.UUID) bool {
		project := p.Project(id)
		return project.Plan == "" || project.Registered || project.Removed
	})
}

// withIdle appends an empty row for each subscriber that q covers and that has no row yet, in order of ID.
func withIdle(rows []usage.Row, q Query, subscribers []uuid.UUID) []usage.Row {
	hasRow := make(map[uuid.UUID]bool, len(rows))
	for _, row := range rows {
		hasRow[row.Project] = true
	}

	rows = slices.Clip(rows)
	slices.SortFunc(subscribers, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
	for _, id := range slices.Compact(subscribers) {
		isCovered := q.Project == uuid.Nil || q.Project == id
		if isCovered && !hasRow[id] {
			rows = append(rows, usage.Row{Project: id})
		}
	}
	return rows
}
