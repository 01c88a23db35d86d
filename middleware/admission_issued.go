package middleware

import (
	"bytes"
	"errors"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/registry"
)

// registry returns nil for a gateway without one.
func (a *Admission) registry() *registry.Registry {
	r, _ := a.Registry.(*registry.Registry)
	return r
}

// ownerOf returns the owner of any credential. Issued and adopted keys are never cached, so that a new expiry and a
// restore take effect at once. If revoked is false, the policy may still revoke the key. mayWait allows a wait for
// the registry, if the key is unknown.
//
// With [registry.ErrMayBeAdopted], p says whether the credential looks like a platform token.
func (a *Admission) ownerOf(credential []byte, mayWait bool) (p auth.Principal, revoked bool, err error) {
	p, revoked, err = a.registry().VerifyOrDefer(credential, mayWait)
	switch {
	case errors.Is(err, registry.ErrNotAKey):
		p, err = a.Credentials.Verify(credential)
	case errors.Is(err, registry.ErrMayBeAdopted):
		p, _ = a.Credentials.Verify(credential)
	}
	return p, revoked, err
}

// follow is [auth.Cache.Follow] for any credential that ownerOf has accepted.
func (a *Admission) follow(credential []byte) func() (auth.Principal, error) {
	if !a.registry().Checks(credential) {
		return a.Credentials.Follow(credential)
	}

	key := bytes.Clone(credential)
	return func() (auth.Principal, error) { return a.registry().Reverify(key) }
}

// checkKnown returns an *auth.Refusal if a project may be in the registry, and the gateway hasn't
// read that yet. The project's suspension and revoked keys would be unknown.
func (a *Admission) checkKnown(project uuid.UUID) error {
	if r := a.registry(); r != nil {
		return r.CheckKnown(project)
	}
	return nil
}
