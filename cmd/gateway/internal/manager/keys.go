package manager

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

// Grant describes what a new key is allowed to do.
type Grant struct {
	Label       string    `json:"label,omitempty"`
	Role        auth.Kind `json:"role"`
	Permissions []string  `json:"permissions,omitempty"`
	ExpiresAt   time.Time `json:"expires_at,omitzero"` // zero if it never expires
}

// Key is an issued or adopted key, or a signed key that was revoked.
type Key struct {
	Grant
	Project  uuid.UUID `json:"project_id"`
	ID       string    `json:"key_id"`
	LastFour string    `json:"last_four"`
	Revoked  bool      `json:"revoked"`
	Signed   bool      `json:"signed"`
	Secret   string    `json:"key"` // the key itself; only [Client.Issue] returns it
	Warnings []string  `json:"warnings"`

	Members Members `json:"-"` // all raw JSON fields
}

// UnmarshalJSON implements json.Unmarshaler.
func (k *Key) UnmarshalJSON(data []byte) error {
	type fields Key
	return decodeTwice(data, (*fields)(k), &k.Members)
}

func (k *Key) isValid() bool { return k.Project != uuid.Nil && k.ID != "" }

// IsAdopted reports whether the key was created elsewhere and registered by its hash.
func (k *Key) IsAdopted() bool { return k.LastFour == issuedkey.AdoptedMark }

// IsLive reports whether the key is neither revoked nor expired.
func (k *Key) IsLive(now time.Time) bool {
	return !k.Revoked && !auth.Principal{ExpiresAt: k.ExpiresAt}.Expired(now)
}

// Adoption is a request to register a key that a customer already has. Zero-valued fields aren't sent, so a previously
// adopted key keeps its current values for them.
type Adoption struct {
	SHA256      string    `json:"sha256"`
	Label       *string   `json:"label,omitzero"`
	Role        auth.Kind `json:"role,omitzero"`
	Permissions []string  `json:"permissions,omitzero"`
	ExpiresAt   time.Time `json:"expires_at,omitzero"`
}

// Adopt adopts the key with the given ID, or updates it if it's already adopted.
func (c *Client) Adopt(ctx context.Context, project uuid.UUID, id string, adoption Adoption) (k Key, err error) {
	err = c.do(ctx, call{http.MethodPost, projectPath(project) + "/keys", adoption, &k, func() bool { return k.Project == project && k.ID == id }})
	return k, err
}

// Issue issues a key.
func (c *Client) Issue(ctx context.Context, project uuid.UUID, grant Grant) (Key, error) {
	var k Key
	err := c.do(ctx, call{http.MethodPost, projectPath(project) + "/keys", grant, &k, func() bool {
		return k.isValid() && k.Project == project && issuedkey.IsWellFormed([]byte(k.Secret))
	}})
	return k, err
}

// Revoke permanently revokes a key. If signed is true, id refers to a signed key, which the registry has no record of.
func (c *Client) Revoke(ctx context.Context, project uuid.UUID, id string, signed bool) (k Key, err error) {
	path, err := keyPath(project, id)
	if err != nil {
		return k, err
	}
	if signed {
		path += "?signed=true"
	}

	err = c.do(ctx, call{http.MethodDelete, path, nil, &k, func() bool { return k.Project == project && k.ID == id && k.Revoked }})
	return k, err
}

// Expire sets an issued key to expire at the given time, unless it's revoked or already expires sooner.
func (c *Client) Expire(ctx context.Context, project uuid.UUID, id string, at time.Time) (k Key, err error) {
	path, err := keyPath(project, id)
	if err != nil {
		return k, err
	}

	err = c.do(ctx, call{http.MethodPatch, path, map[string]time.Time{"expires_at": at.UTC()}, &k, func() bool {
		endsInTime := !k.ExpiresAt.IsZero() && !k.ExpiresAt.After(at)
		return k.Project == project && k.ID == id && (k.Revoked || endsInTime)
	}})
	return k, err
}

// keyPath returns a key's URL path. It rejects IDs like "..", because a load balancer may normalize
// /projects/ID/keys/.. to /projects/ID. A DELETE meant to revoke the key would then remove the whole project.
func keyPath(project uuid.UUID, id string) (string, error) {
	if slices.Contains(strings.Split(id, "/"), "..") || id == "." {
		return "", errors.New("this key id can't be part of a URL; add it to revoked_keys in the policy file")
	}
	return projectPath(project) + "/keys/" + url.PathEscape(id), nil
}
