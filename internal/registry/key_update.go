package registry

import (
	"bytes"
	"context"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// UpdatedKey is the result of Update.
type UpdatedKey struct {
	Key      Key
	Warnings []string // why the key differs from what was requested
}

const keepsExpiry = "The key's expiry wasn't changed, because it can only be moved earlier. For a later expiry, issue a new key."

// Update changes the label, permissions, limits or expiry of an issued or adopted key to those in the JSON body. The
// expiry can only be moved earlier.
func (r *Registry) Update(ctx context.Context, author Author, project uuid.UUID, id string, body []byte) (result UpdatedKey, err error) {
	if err := checkKeyID(id); err != nil {
		return result, err
	}
	sent, err := parseKeyUpdate(body)
	if err != nil {
		return result, err
	}

	err = r.write(ctx, author, func(d *draft) error {
		_, known, err := r.findKey(d, project, id)
		if err != nil {
			return err
		}
		if known == nil {
			return refuseField(NotFound, "key_id", "The project has no issued key with this id. Check the id. If it belongs to a signed key (JWT), you can revoke the key but can't change it.")
		}

		result, err = d.update(*known, sent)
		return err
	})
	return result, err
}

// parseKeyUpdate parses and validates the body of a request to update a key.
func parseKeyUpdate(body []byte) (members, error) {
	sent, err := parseKeyMembers(body, "label", "permissions", "expires_at")
	switch {
	case err != nil:
		return nil, err
	case len(sent) == 0:
		return nil, refuse(Invalid, "There is nothing to change; send at least one of these fields: label, permissions, expires_at, %s.",
			strings.Join(limitdef.KeyFields[:], ", "))
	case isNull(sent["expires_at"]):
		return nil, refuseField(Invalid, "expires_at", "A key's expiry can't be removed, because it can only be moved earlier. Issue a new key.")
	}

	_, err = Key{}.with(sent)
	return sent, err
}

// update applies the fields in sent to a key. It never revives the key or postpones its expiry.
func (d *draft) update(known Key, sent members) (UpdatedKey, error) {
	key, err := known.with(sent)
	if err == nil {
		err = key.checkSecrecy()
	}
	if err != nil {
		return UpdatedKey{}, err
	}

	isChanged := func() bool { return !bytes.Equal(key.encode(), known.encode()) }
	if known.Revoked && isChanged() {
		return UpdatedKey{Key: known, Warnings: []string{"The key is revoked, so it wasn't changed."}}, nil
	}

	var warnings []string
	if !known.ExpiresAt.IsZero() && key.outlasts(known.ExpiresAt) {
		key.ExpiresAt = known.ExpiresAt
		warnings = []string{keepsExpiry}
	}
	if isChanged() {
		d.putKey(key)
	}
	return UpdatedKey{Key: key, Warnings: warnings}, nil
}
