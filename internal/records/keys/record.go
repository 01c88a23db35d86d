package keys

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/storage/lists"
)

const listName = "keys"

// A token can have 8 KiB of claims, so rows truncate unusually long ids and permission lists.
const (
	maxIDBytes         = 200
	maxPermissionBytes = 500 // total size of the permissions
)

// id identifies a key.
type id struct {
	project uuid.UUID
	name    string // see nameOf
}

func (i id) key() lists.Key { return lists.Key{Group: i.project.String(), Name: i.name} }

func idOf(key lists.Key) id {
	project, _ := uuid.Parse(key.Group) // can't fail: only this package writes the list
	return id{project, key.Name}
}

// nameOf returns a key id in a form that any store can hold. An id that is too long or contains NUL is truncated and
// suffixed with a hash to keep it unique.
func nameOf(keyID string) string {
	if len(keyID) <= maxIDBytes && strings.IndexByte(keyID, 0) < 0 {
		return keyID
	}

	start, _, _ := strings.Cut(keyID[:min(len(keyID), maxIDBytes/2)], "\x00")
	return fmt.Sprintf("%s…%.8x", strings.ToValidUTF8(start, ""), sha256.Sum256([]byte(keyID)))
}

// details holds a key's properties at the time of one use. They can differ between uses, because two tokens may share a
// key id and a policy reload may revoke the key.
type details struct {
	Role            auth.Kind `json:"role"`
	Permissions     []string  `json:"permissions,omitempty"` // read-only
	MorePermissions bool      `json:"more_permissions,omitempty"`
	ExpiresAt       time.Time `json:"expires_at,omitzero"`
	OldSecret       bool      `json:"old_secret,omitempty"`
	Revoked         bool      `json:"revoked,omitempty"`
}

// detailsOf returns the details of a use. To avoid an allocation, the result shares the principal's permissions.
func detailsOf(p *auth.Principal, revoked bool) details {
	d := details{Role: p.Kind, Permissions: p.Permissions, ExpiresAt: p.ExpiresAt, OldSecret: p.OldSecret, Revoked: revoked}

	size := 0
	for i, permission := range p.Permissions {
		size += len(permission) + len(`"",`)
		if size > maxPermissionBytes {
			d.Permissions = p.Permissions[:i]
			d.MorePermissions = true
			break
		}
	}
	return d
}

func (d *details) equal(other *details) bool {
	samePermissions := slices.Equal(d.Permissions, other.Permissions) && d.MorePermissions == other.MorePermissions
	sameClaims := d.Role == other.Role && d.ExpiresAt.Equal(other.ExpiresAt) && samePermissions
	return sameClaims && d.OldSecret == other.OldSecret && d.Revoked == other.Revoked
}

// record holds either a stored row or uses that have yet to be merged into one. The zero record has no uses.
type record struct {
	details             // from the last use, unless that use sent an outdated copy of the key; see isOldCopy
	FirstUsed time.Time `json:"first_used"`
	LastUsed  time.Time `json:"last_used"`
}

// parse decodes a row. If the row is missing or corrupt, it returns the zero record. The key's next use then writes a fresh row.
func parse(value []byte) (r record) {
	if json.Unmarshal(value, &r) != nil {
		return record{}
	}
	return r
}

func (r record) encode() []byte {
	r.FirstUsed = r.FirstUsed.UTC().Truncate(time.Millisecond)
	r.LastUsed = r.LastUsed.UTC().Truncate(time.Millisecond)

	value, _ := json.Marshal(r) // can't fail: the verifier has checked the expiry
	return value
}

// isOldCopy reports whether r describes an outdated copy of a key that was renewed under the same id. That is the case
// if r's key had already expired when it was last used, and the other record has a later expiry.
//
// It always returns false for a key issued by the registry. For such a key, an earlier expiry means that its lifetime
// was shortened.
func (r record) isOldCopy(key id, other record) bool {
	wasExpired := !r.ExpiresAt.IsZero() && !r.LastUsed.Before(r.ExpiresAt)
	lastsLonger := other.ExpiresAt.IsZero() || other.ExpiresAt.After(r.ExpiresAt)
	return wasExpired && lastsLonger && !other.LastUsed.IsZero() && !issuedkey.IsID(key.name)
}

// detailsAfter returns the details to show for a key. The receiver holds the key's earlier uses, and the later argument
// holds its more recent ones.
func (r record) detailsAfter(key id, later record) details {
	if !later.isOldCopy(key, r) {
		return later.details
	}
	r.Revoked = later.Revoked // a revocation applies to all copies
	return r.details
}

// with returns r merged with other uses of the same key. Merging is commutative and idempotent.
func (r record) with(key id, other record) record {
	if r.FirstUsed.IsZero() || other.FirstUsed.Before(r.FirstUsed) {
		r.FirstUsed = other.FirstUsed
	}
	if other.LastUsed.After(r.LastUsed) {
		r.details = r.detailsAfter(key, other)
		r.LastUsed = other.LastUsed
	} else {
		r.details = other.detailsAfter(key, r)
	}
	return r
}

// combine parses the stored rows and merges in the unwritten uses.
func combine(rows []lists.Row, unwritten map[id]record) map[id]record {
	all := make(map[id]record, len(rows))
	for _, row := range rows {
		all[idOf(row.Key)] = parse(row.Value)
	}

	for key, uses := range unwritten {
		all[key] = all[key].with(key, uses)
	}
	return all
}
