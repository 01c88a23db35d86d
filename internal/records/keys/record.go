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

// A token can have 8 KiB of claims, so a row keeps only the start of an unusually long id or list of permissions.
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
	project, _ := uuid.Parse(key.Group) // only this package writes the list
	return id{project, key.Name}
}

// nameOf returns a key id in a form that every store can keep. An id that is long or contains NUL is cut, and gets a
// hash, so that different ids stay different.
func nameOf(keyID string) string {
	if len(keyID) <= maxIDBytes && strings.IndexByte(keyID, 0) < 0 {
		return keyID
	}

	start, _, _ := strings.Cut(keyID[:min(len(keyID), maxIDBytes/2)], "\x00")
	return fmt.Sprintf("%s…%.8x", strings.ToValidUTF8(start, ""), sha256.Sum256([]byte(keyID)))
}

// details describe one use of a key. They can differ between uses: two tokens may share an id, and a reload may revoke one.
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

// record is the stored form of a row, or uses that are yet to be added to it. The zero record has no uses.
type record struct {
	details             // details of the last use, unless that was of an old copy; see isOldCopy
	FirstUsed time.Time `json:"first_used"`
	LastUsed  time.Time `json:"last_used"`
}

// parse returns the zero record for a row that is missing or damaged. The key's next use writes it again.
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

// isOldCopy reports whether r's last use had expired, and other has a later expiry. The key was then renewed under
// the same id, and a client still sends the old one. An issued key has no copies: its expiry was shortened.
func (r record) isOldCopy(key id, other record) bool {
	wasExpired := !r.ExpiresAt.IsZero() && !r.LastUsed.Before(r.ExpiresAt)
	lastsLonger := other.ExpiresAt.IsZero() || other.ExpiresAt.After(r.ExpiresAt)
	return wasExpired && lastsLonger && !other.LastUsed.IsZero() && !issuedkey.IsID(key.name)
}

// detailsAfter returns the details to show for a key that had the uses of r, and then those of later.
func (r record) detailsAfter(key id, later record) details {
	if !later.isOldCopy(key, r) {
		return later.details
	}
	r.Revoked = later.Revoked // a revocation applies to all copies
	return r.details
}

// with returns r merged with other uses of a key. It doesn't matter which of the two is r, and neither does a repetition.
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

// combine returns the records of stored rows, with the uses that aren't written yet.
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
