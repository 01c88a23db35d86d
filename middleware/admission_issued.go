package middleware

import (
	"bytes"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/issuedkey"
	"github.com/project-locks/gateway/internal/registry"
)

// registry returns nil for a gateway without one.
func (a *Admission) registry() *registry.Registry {
	r, _ := a.Registry.(*registry.Registry)
	return r
}

// ownerOf returns the owner of an issued or a signed credential. Issued keys are never cached, so that a new expiry
// and a restore take effect at once. If revoked is false, the policy may still revoke the key.
func (a *Admission) ownerOf(credential []byte) (p auth.Principal, revoked bool, err error) {
	switch {
	case !issuedkey.Is(credential):
		p, err = a.Credentials.Verify(credential)
		return p, false, err
	case a.registry() == nil:
		return p, false, &auth.Refusal{Reason: "this key was issued by a registry, and this gateway has none"}
	}
	return a.registry().Verify(credential)
}

// follow is [auth.Cache.Follow] for an issued or a signed credential that ownerOf has accepted.
func (a *Admission) follow(credential []byte) func() (auth.Principal, error) {
	if !issuedkey.Is(credential) {
		return a.Credentials.Follow(credential)
	}

	key := bytes.Clone(credential)
	return func() (auth.Principal, error) { return a.registry().Reverify(key) }
}

// checkKnown returns an *auth.Refusal while the policy may lack what the registry says about a project.
func (a *Admission) checkKnown(project uuid.UUID) error {
	if r := a.registry(); r != nil {
		return r.CheckKnown(project)
	}
	return nil
}
