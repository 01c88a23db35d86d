package keys

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

// RecentUse is how long a revoked or expired key is shown as "still tried" after its last request.
const RecentUse = 7 * 24 * time.Hour

// unconfirmed is the state of a revoked key that may still work on another gateway. The text avoids the word "revoked",
// because scripts take that word to mean that the key no longer works.
const unconfirmed = "revocation unconfirmed"

// Row is one entry in the /keys response. It describes either an API key as of its last use, or a revoked key id that
// its project has never used.
type Row struct {
	Project
	KeyID       string     `json:"key_id"`
	Role        auth.Kind  `json:"role,omitempty"`
	Permissions []string   `json:"permissions"` // ends with "…" if there were too many to keep
	ExpiresAt   *time.Time `json:"expires_at"`  // nil if the key never expires, or was never used
	FirstUsed   *time.Time `json:"first_used"`  // nil if the key was never used
	LastUsed    *time.Time `json:"last_used"`   // nil if the key was never used
	Revoked     bool       `json:"revoked"`
	StillTried  bool       `json:"still_tried"` // used after being revoked
	OldSecret   bool       `json:"old_secret"`
	UsedBy      []Project  `json:"used_by,omitempty"` // if this project never used the key id, some projects that did

	Denied bool `json:"project_denied,omitempty"` // the project is fully suspended or unlisted, so the key gets 403

	Unconfirmed bool `json:"revocation_unconfirmed,omitempty"` // revoked on this gateway, but may still work on another

	Budget // set only by AddBudgets
}

// Project holds a project's id and its name from the policy, which may be empty.
type Project struct {
	ProjectID   uuid.UUID `json:"project_id"`
	ProjectName string    `json:"project_name,omitempty"`
}

// Label returns the project's name, or its id if it has no name.
func (p Project) Label() string { return cmp.Or(p.ProjectName, p.ProjectID.String()) }

func (r record) row(project Project, keyID string, revoked bool) Row {
	row := Row{
		Project: project, KeyID: keyID, Role: r.Role, Permissions: append([]string{}, r.Permissions...),
		ExpiresAt: shown(r.ExpiresAt), FirstUsed: shown(r.FirstUsed), LastUsed: shown(r.LastUsed),
		Revoked: revoked, StillTried: revoked && r.Revoked, OldSecret: r.OldSecret,
	}
	if r.MorePermissions {
		row.Permissions = append(row.Permissions, "…")
	}
	return row
}

func shown(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return new(t.UTC().Truncate(time.Second))
}

// State returns a short summary of the key's status for operators.
func (r Row) State(now time.Time) string {
	if r.LastUsed == nil {
		return r.stateWithoutUse()
	}

	var notes []string
	switch {
	case r.Unconfirmed:
		notes = append(notes, unconfirmed)
	case r.StillTried && r.IsInUse(now):
		notes = append(notes, "revoked, still tried")
	case r.Revoked:
		notes = append(notes, "revoked")
	}
	if r.Denied {
		notes = append(notes, "project blocked")
	}
	switch {
	case r.isExpired(*r.LastUsed) && r.IsInUse(now):
		notes = append(notes, "expired, still tried")
	case r.isExpired(now):
		notes = append(notes, "expired")
	}
	if r.OldSecret {
		notes = append(notes, "old secret")
	}
	return cmp.Or(strings.Join(notes, ", "), "ok")
}

// IsInUse reports whether the key's last request, accepted or not, was within [RecentUse].
func (r Row) IsInUse(now time.Time) bool {
	return r.LastUsed != nil && now.Sub(*r.LastUsed) < RecentUse
}

func (r Row) isExpired(at time.Time) bool { return r.ExpiresAt != nil && !at.Before(*r.ExpiresAt) }

func (r Row) stateWithoutUse() string {
	state := "revoked, but never used"
	if r.Unconfirmed {
		state = unconfirmed + ", never used"
	}
	if len(r.UsedBy) == 0 {
		return state
	}

	var others []string
	for _, project := range r.UsedBy {
		others = append(others, project.Label())
	}
	return state + " in this project; used by " + strings.Join(others, ", ")
}

// sortRows orders rows by project and key id. If an operator misspells an id when revoking it, that row then appears
// near the intended key.
func sortRows(rows []Row) {
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(strings.Compare(a.ProjectName, b.ProjectName), id{a.ProjectID, a.KeyID}.compare(id{b.ProjectID, b.KeyID}))
	})
}
