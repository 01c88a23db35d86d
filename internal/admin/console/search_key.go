package console

import (
	"context"
	"errors"
	"net/url"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/credential/mask"
)

// pathOfKey returns the path of a search for a pasted key's id, or "" if text isn't a key that the gateway recognizes.
// If the key list doesn't have the key, as with an unused signed key or a user's token, it returns its project's path.
func (c *Console) pathOfKey(ctx context.Context, text, searchPath string) string {
	if owner, isIssued := c.Registry.Principal([]byte(text)); isIssued {
		return searchPath + "?q=" + url.QueryEscape(owner.KeyID)
	}

	owner := c.ownerOf(text)
	if owner.Project == uuid.Nil {
		return ""
	}

	isSameKey := func(row KeyRow) bool { return row.KeyID == owner.KeyID && row.ProjectID == owner.Project }
	if owner.KeyID != "" && slices.ContainsFunc(c.findKeys(ctx, owner.KeyID).Rows, isSameKey) {
		return searchPath + "?q=" + url.QueryEscape(mask.Name(owner.KeyID))
	}
	return display.ProjectPath(owner.Project)
}

// ownerOf returns the owner of an issued, adopted or signed key, even an expired one. It returns the zero Principal for
// any other text, including a key whose signature is invalid, because anyone could have written its claims.
func (c *Console) ownerOf(text string) auth.Principal {
	if owner, isIssued := c.Registry.Principal([]byte(text)); isIssued || !mask.HasKey(text) {
		return owner
	}

	owner, err := c.Verify(text)
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok && refusal.Expired != nil {
		return *refusal.Expired
	}
	return owner
}
