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

// unconfirmed is the state of a key that may still work. It avoids the word "revoked", which scripts look for.
const unconfirmed = "revocation unconfirmed"

// Row describes a key as of its last use, or a revoked id that its project hasn't used. It's an element of /keys.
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
	UsedBy      []Project  `json:"used_by,omitempty"` // for an unused id, some other projects that have a key with this id

	Denied bool `json:"project_denied,omitempty"` // the project is fully suspended or unlisted, so the key gets 403

	Unconfirmed bool `json:"revocation_unconfirmed,omitempty"` // revoked on this gateway, but may still work on another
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

// sortRows orders rows by project and id. That puts a misspelled id near the right one.
func sortRows(rows []Row) {
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(strings.Compare(a.ProjectName, b.ProjectName), id{a.ProjectID, a.KeyID}.compare(id{b.ProjectID, b.KeyID}))
	})
}
